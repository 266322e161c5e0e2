//! Where a backup is, and how it is opened there.

use std::{
    fs::{self, File},
    io::ErrorKind,
    path::PathBuf,
};

use vs_client::s3::{
    backup_marker::{BACKUP_HEADER_KEY, BACKUP_MARKER_KEY, BackupMarker},
    bucket::Bucket,
    options::StoreOptions,
};
use vs_core::{
    bucket::Place,
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};
use vs_export::written_files::file_error;
use vsctl_base::{context::Context, key_file::KeyFile};

use super::{
    bucket::BucketFiles,
    bucket_lock::BucketLock,
    files::{Medium, Storage},
    folder::{self, FileMode},
    sealed_folder::SealedFolder,
    source::OWN,
};

/// Where a backup is, and what opens it.
#[derive(Clone, Debug)]
pub struct BackupPlace {
    /// A folder, or `s3://BUCKET/PREFIX`.
    pub dir: PathBuf,
    pub store: StoreOptions,
    pub key_file: Option<PathBuf>,
}

/// Keeps a second `create` out.
#[derive(Debug)]
pub enum WriteLock {
    Folder(File),
    Bucket(Box<BucketLock>),
}

impl WriteLock {
    pub async fn release(self) {
        match self {
            Self::Folder(file) => drop(file),
            Self::Bucket(lock) => lock.release().await,
        }
    }
}

impl BackupPlace {
    /// What can be told of the place of a `create` without a request.
    pub fn check(&self, sse: bool) -> Result<(), Failure> {
        match self.bucket(sse)? {
            Some(_) => Ok(()),
            None => folder::check_parent_exists(&self.dir),
        }
    }

    /// The folder of the backup without its key, if it is in one. Nothing is read or written for this.
    pub(crate) fn as_folder(&self) -> Option<Medium> {
        (!is_in_bucket(&self.dir.to_string_lossy())).then(|| self.in_folder(None))
    }

    /// Whether a backup was begun there.
    pub(crate) async fn has_backup(&self) -> Result<bool, Failure> {
        Ok(match self.bucket(false)? {
            Some(bucket) => bucket.backup_marker().await?.is_some(),
            None => self.folder_marker(None)?.is_some(),
        })
    }

    pub async fn open(&self) -> Result<Medium, Failure> {
        let medium = self.open_unlisted().await?;
        if let Storage::Bucket(files) = &medium.storage {
            files.load("", usize::MAX).await?;
        }
        Ok(medium)
    }

    /// Opens the place without listing a bucket, which takes a request for each video. The caller has to
    /// [refresh](Medium::refresh) each path that it reads.
    pub(crate) async fn open_unlisted(&self) -> Result<Medium, Failure> {
        let bucket = self.bucket(false)?;
        let key = self.read_key()?;
        let Some(bucket) = bucket else {
            if let Some(marker) = self.folder_marker(key.as_ref())? {
                marker.check_key(id_of(key.as_ref()).as_deref())?;
            }
            return Ok(self.in_folder(key));
        };

        if let Some(marker) = bucket.backup_marker().await? {
            marker.check_key(id_of(key.as_ref()).as_deref())?;
        }
        self.in_bucket(BucketFiles::unlisted(&self.dir, bucket, key))
    }

    /// A dry run writes nothing, and takes no lock.
    pub(crate) async fn open_to_write(
        &self,
        sse: bool,
        context: &Context,
    ) -> Result<(Medium, Option<WriteLock>), Failure> {
        let Some(bucket) = self.bucket(sse)? else { return self.open_folder_to_write(context) };

        let key = match bucket.backup_marker().await? {
            Some(marker) => {
                let key = self.read_key()?;
                marker.check_key(id_of(key.as_ref()).as_deref())?;
                key
            }
            None => self.begin_in(&bucket, context).await?,
        };
        let lock =
            if context.dry_run { None } else { Some(Box::new(BucketLock::take(&bucket).await?)) };
        let files = BucketFiles::open(&self.dir, bucket, key).await?;
        Ok((self.in_bucket(files)?, lock.map(WriteLock::Bucket)))
    }

    fn open_folder_to_write(
        &self,
        context: &Context,
    ) -> Result<(Medium, Option<WriteLock>), Failure> {
        let key_file = self.key_file.as_deref().map(KeyFile::read_or_draw).transpose()?;
        let key = key_file.as_ref().map(KeyFile::key);
        self.check_key_is_elsewhere()?;
        let lock = (!context.dry_run).then(|| folder::lock(&self.dir, context)).transpose()?;

        match (self.folder_marker(key.as_ref())?, &key_file) {
            // A key file that is missing must not be taken for a new key.
            (Some(marker), _) => marker.check_key(id_of(self.read_key()?.as_ref()).as_deref())?,
            (None, Some(file)) => file.save_for_new_place(&self.dir.to_string_lossy(), context)?,
            (None, None) => {}
        }

        let marker_path = self.dir.join(BACKUP_MARKER_KEY);
        if key.is_some() && !context.dry_run && !marker_path.exists() {
            let text = BackupMarker::new(id_of(key.as_ref())).text();
            folder::write_file(&marker_path, text.as_bytes(), FileMode::Usual)?;
        }
        Ok((self.in_folder(key), lock.map(WriteLock::Folder)))
    }

    /// Returns `None` if the folder has no backup. Only an encrypted one has a marker file, so without one the backup is
    /// clear, unless the key opens its header.
    fn folder_marker(&self, key: Option<&StorageKey>) -> Result<Option<BackupMarker>, Failure> {
        let path = self.dir.join(BACKUP_MARKER_KEY);
        match fs::read(&path) {
            Ok(text) => return BackupMarker::parse(&text, &self.dir.to_string_lossy()).map(Some),
            Err(error)
                if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {}
            Err(error) => return Err(file_error(&path, "read", &error)),
        }

        let header = self.dir.join(BACKUP_HEADER_KEY);
        let has_records =
            || !folder::entries(&self.dir.join(OWN).join("videos")).is_ok_and(|it| it.is_empty());
        if !header.exists() && !has_records() {
            return Ok(None);
        }
        let key =
            key.filter(|key| self.in_folder(Some((*key).clone())).read_document(&header).is_ok());
        Ok(Some(BackupMarker::new(id_of(key))))
    }

    /// A key beside its backup protects nothing, and is lost with it.
    fn check_key_is_elsewhere(&self) -> Result<(), Failure> {
        let Some(file) = &self.key_file else { return Ok(()) };
        if !PathBuf::from(folder::place_of(file)).starts_with(folder::place_of(&self.dir)) {
            return Ok(());
        }
        Err(Failure::new(ErrorCode::Invalid, "the key file is inside the backup")
            .hint("keep it elsewhere, such as in your home folder and in a password manager"))
    }

    /// Makes the prefix that of a new backup, and returns its key.
    async fn begin_in(
        &self,
        bucket: &Bucket,
        context: &Context,
    ) -> Result<Option<StorageKey>, Failure> {
        let key_file = self.key_file.as_deref().map(KeyFile::read_or_draw).transpose()?;
        let key = key_file.as_ref().map(KeyFile::key);
        if !self.has_lost_its_marker(bucket, key.clone()).await? {
            bucket.check_unused().await?;
        }

        if let Some(file) = &key_file {
            file.save_for_new_place(&self.dir.to_string_lossy(), context)?;
        }
        if !context.dry_run {
            bucket.put_backup_marker(id_of(key.as_ref())).await?;
        }
        Ok(key)
    }

    /// Whether there is a backup after all, which this key opens.
    async fn has_lost_its_marker(
        &self,
        bucket: &Bucket,
        key: Option<StorageKey>,
    ) -> Result<bool, Failure> {
        if key.is_none() || bucket.find(BACKUP_HEADER_KEY).await?.is_none() {
            return Ok(false);
        }
        let files = BucketFiles::open(&self.dir, bucket.clone(), key).await?;
        Ok(files.document(&self.dir.join(BACKUP_HEADER_KEY)).is_ok())
    }

    /// `None` for a folder.
    fn bucket(&self, sse: bool) -> Result<Option<Bucket>, Failure> {
        let text = self.dir.to_string_lossy();
        if is_in_bucket(&text) {
            return self.store.open(text.parse::<Place>()?, sse).map(Some);
        }
        if sse || self.store != StoreOptions::default() {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("{text} is a folder, but these options require a bucket"),
            )
            .hint("use s3://BUCKET/PREFIX, or omit these options"));
        }
        Ok(None)
    }

    fn arguments(&self) -> String {
        let key =
            self.key_file.as_deref().map(|file| format!("--key-file {}", shell_quote_path(file)));
        let mut arguments = vec![shell_quote_path(&self.dir)];

        // The files of a nightly run exist only in its own memory.
        let for_people = |argument: String| match argument.split_once(" /proc/self/fd/") {
            Some((flag, _)) => format!("{flag} FILE"),
            None => argument,
        };
        arguments.extend(self.store.arguments().chain(key).map(for_people));
        arguments.join(" ")
    }

    fn read_key(&self) -> Result<Option<StorageKey>, Failure> {
        Ok(self.key_file.as_deref().map(KeyFile::read).transpose()?.as_ref().map(KeyFile::key))
    }

    fn in_folder(&self, key: Option<StorageKey>) -> Medium {
        let sealed = key.map(|key| SealedFolder { root: self.dir.clone(), key });
        Medium {
            root: self.dir.clone(),
            arguments: self.arguments(),
            place: folder::place_of(&self.dir),
            storage: sealed.map_or(Storage::Folder, Storage::SealedFolder),
        }
    }

    fn in_bucket(&self, files: BucketFiles) -> Result<Medium, Failure> {
        Ok(Medium {
            root: self.dir.clone(),
            arguments: self.arguments(),
            place: self.dir.to_string_lossy().parse::<Place>()?.to_string(),
            storage: Storage::Bucket(Box::new(files)),
        })
    }
}

/// Whether a place is meant as one in a bucket, even if it is mistyped.
pub fn is_in_bucket(place: &str) -> bool {
    place.to_ascii_lowercase().starts_with("s3:/")
}

fn id_of(key: Option<&StorageKey>) -> Option<String> {
    key.map(|key| key.id().to_string())
}
