//! Finds the videos of files by their names and sizes, so that a client learns before it uploads a
//! folder where the library has the rest of it.

use std::collections::HashMap;

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::access::{caller::Caller, visibility::Visibility};

use super::service::Library;

const VIDEOS_PER_FILE_MAX: usize = 10;

struct WantedFile<'a> {
    /// Its position in the request.
    index: u32,
    name: &'a str,
    /// How many more videos may be returned for it.
    room: usize,
}

impl Library {
    /// The videos that the caller sees, and that were uploaded with these names and sizes.
    #[boxed]
    pub(crate) async fn find_files(
        &self,
        caller: &Caller,
        files: &[v1::FileName],
    ) -> Result<Vec<v1::FoundFile>, Failure> {
        if files.len() > PAGE_ITEMS_MAX as usize {
            let what = format!("the request exceeds the maximum of {PAGE_ITEMS_MAX} files");
            return Err(Failure::new(ErrorCode::Invalid, what));
        }
        let mut by_size: HashMap<u64, Vec<WantedFile<'_>>> = HashMap::new();
        for (index, file) in (0..).zip(files) {
            by_size.entry(file.bytes).or_default().push(WantedFile {
                index,
                name: &file.name,
                room: VIDEOS_PER_FILE_MAX,
            });
        }

        self.meta.read().await?;
        let (state, catalog) = self.meta.catalog().await?;
        block_in_place(|| {
            let view = state.view();
            let visibility = Visibility::new(&view, caller)?;
            let mut found = Vec::new();

            // Sizes are in memory and hardly ever equal, so few records are read for their names.
            for video in catalog.videos().filter(|video| video.trashed_at.is_none()) {
                let bytes = catalog.asset(video.asset).map(|asset| asset.uploaded_bytes);
                let Some(same_size) = bytes.and_then(|bytes| by_size.get_mut(&bytes)) else {
                    continue;
                };
                let Some(record) = view.video(video.id)?.filter(|it| visibility.sees(it)) else {
                    continue;
                };

                for WantedFile { index, name, room } in same_size {
                    if (name.is_empty() || *name == record.file_name) && *room > 0 {
                        *room -= 1;
                        let folder = video.folder.as_str().to_owned();
                        found.push(v1::FoundFile {
                            index: *index,
                            video: video.id.to_string(),
                            folder,
                        });
                    }
                }
            }
            Ok(found)
        })
    }
}
