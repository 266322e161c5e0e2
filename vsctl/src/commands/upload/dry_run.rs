//! `upload --dry-run`: what would be uploaded, and what the library has already.

use std::{collections::HashMap, path::PathBuf, time::Duration};

use tokio::time::timeout;
use vs_client::cli::OutputFormat;
use vs_core::{
    error::{Exit, Failure},
    id::VideoId,
    text::{counted, sanitize},
    unit::human_bytes,
};
use vsctl_terminal::{
    app::{App, exit_for_batch},
    output::{
        self,
        schema::{Column, Schema, keys, row},
    },
};
use vsctl_transfer::{
    scan::{
        files::{Input, InputResult},
        inventory::KeepPlan,
    },
    upload::{
        keep::{KeepReport, Keeper, Recipient},
        options::{OnDuplicate, VideoOptions},
        source::FileSource,
        stored::find_stored,
        transfer::TransferOptions,
    },
};

/// A dry run works without a library too.
pub(super) const LIBRARY_TIMEOUT: Duration = Duration::from_secs(3);

/// What would become of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    Upload,
    /// It would be kept as a file, and become no video.
    Keep,
    /// The library has it.
    Skip,
}

impl Action {
    fn name(self) -> &'static str {
        match self {
            Self::Upload => "upload",
            Self::Keep => "keep",
            Self::Skip => "skip",
        }
    }
}

#[derive(Debug)]
struct PlannedFile {
    input: Input,
    action: Action,
    /// `None` for standard input.
    bytes: Option<u64>,
    /// `None` for a file that becomes no video.
    title: Option<String>,
    /// The video that has its bytes.
    stored: Option<VideoId>,
}

row! {
    struct PlannedRow(file: &PlannedFile) {
        path: String = file.input.name(),
        action: &'static str = file.action.name(),
        bytes: Option<u64> = file.bytes,
        title: Option<String> = file.title.clone(),
        video_id: Option<String> = file.stored.map(|id| id.to_string()),
        sidecars: Vec<String> = file.sidecars(),
    }
}

pub(super) static PLANNED_UPLOADS: Schema = Schema {
    id: "path",
    keys: keys::<PlannedRow>,
    columns: &[
        Column::text("path", "PATH").elastic(),
        Column::text("action", "ACTION").essential(),
        Column::text("video_id", "VIDEO"),
        Column::bytes("bytes", "SIZE"),
    ],
};

#[derive(Debug, Default)]
pub(super) struct Plan {
    videos: Vec<PlannedFile>,
    other_files: Vec<PlannedFile>,
    failures: Vec<Failure>,
}

impl PlannedFile {
    fn of_video(input: Input, options: &VideoOptions) -> Result<Self, Failure> {
        let mut bytes = None;
        let mut title = options.title_of("stdin");

        if let Input::File(path, _) = &input {
            let source = FileSource::open(path)?;
            bytes = Some(source.version.size);
            title = options.for_file(path, &[]).0.naming(&source.file_name()).title;
        }

        Ok(Self { input, action: Action::Upload, bytes, title: Some(title), stored: None })
    }

    fn of_other(path: PathBuf, action: Action) -> Self {
        let bytes = path.metadata().ok().map(|file| file.len());
        Self { input: Input::File(path, Vec::new()), action, bytes, title: None, stored: None }
    }

    fn sidecars(&self) -> Vec<String> {
        let Input::File(_, sidecars) = &self.input else { return Vec::new() };
        sidecars.iter().map(|sidecar| sidecar.path.display().to_string()).collect()
    }

    fn describe(&self, options: &VideoOptions) -> String {
        let title = self.title.as_deref().unwrap_or_default();
        let name = match self.bytes {
            Some(bytes) => format!("{} ({})", self.input.name(), human_bytes(bytes)),
            None => "standard input".to_owned(),
        };

        let Some(stored) = self.stored else {
            let with: String =
                self.sidecars().iter().map(|path| format!(", with {path}")).collect();
            return format!("upload {name} as {title}{with}, redundancy {}", options.redundancy);
        };

        format!("skip {name}, which the library has as {}", stored.short())
    }
}

impl Plan {
    /// Plans the inputs as if the library were empty.
    pub(super) fn of_inputs(inputs: Vec<InputResult>, options: &VideoOptions) -> Self {
        let mut plan = Self::default();

        for input in inputs {
            match input
                .map_err(|(_, failure)| failure)
                .and_then(|input| PlannedFile::of_video(input, options))
            {
                Ok(video) => plan.videos.push(video),
                Err(failure) => plan.failures.push(failure),
            }
        }
        plan
    }

    /// Plans an upload, with what the library has if that answers.
    pub(super) async fn make(
        inputs: Vec<InputResult>,
        kept: &KeepPlan,
        transfer: &TransferOptions,
        app: &App,
    ) -> Self {
        let mut plan = Self::of_inputs(inputs, &transfer.options);

        let answers =
            timeout(LIBRARY_TIMEOUT, app.stale_status()).await.is_ok_and(|status| status.is_ok());
        let mut report = KeepReport::default();
        if answers {
            match plan.recognise(kept, transfer, app).await {
                Ok(found) => report = found,
                Err(failure) => app.ui.message(&sanitize(&format!(
                    "! cannot tell which files the library has: {failure}"
                ))),
            }
        }

        for path in kept.files() {
            let action = if report.known.contains(path) { Action::Skip } else { Action::Keep };
            plan.other_files.push(PlannedFile::of_other(path.to_owned(), action));
        }
        plan
    }

    async fn recognise(
        &mut self,
        kept: &KeepPlan,
        transfer: &TransferOptions,
        app: &App,
    ) -> Result<KeepReport, Failure> {
        let reporter = &app.ui.progress_reporter();
        let mut recipients = HashMap::new();

        if transfer.options.on_duplicate != OnDuplicate::New {
            let inputs = Vec::from_iter(self.videos.iter().map(|video| &video.input));
            let found = find_stored(&inputs, reporter, app).await?;

            for (video, stored) in self.videos.iter_mut().zip(found) {
                let (Input::File(path, _), Some(stored)) = (&video.input, stored) else { continue };
                video.action = Action::Skip;
                video.stored = Some(stored);
                recipients.insert(path.clone(), Recipient::Video(stored));
            }
        }

        Ok(Keeper { recipients: &recipients, transfer, reporter, context: app }.keep(kept).await)
    }

    /// Returns the videos whose bytes would be stored.
    pub(super) fn new_inputs(&self) -> Vec<Input> {
        self.videos
            .iter()
            .filter(|video| video.action == Action::Upload)
            .map(|video| video.input.clone())
            .collect()
    }

    pub(super) fn print(self, options: &VideoOptions, app: &App) -> anyhow::Result<Exit> {
        for video in &self.videos {
            app.ui.plan(&format!("plan: {}", sanitize(&video.describe(options))));
        }

        for (action, verb, why) in
            [(Action::Keep, "keep", ""), (Action::Skip, "skip", ", which the library has")]
        {
            let files =
                Vec::from_iter(self.other_files.iter().filter(|file| file.action == action));
            let size = human_bytes(files.iter().filter_map(|file| file.bytes).sum());
            if !files.is_empty() {
                app.ui.plan(&format!(
                    "plan: {verb} {} ({size}){why}",
                    counted(files.len(), "other file")
                ));
            }
        }

        let rows = Vec::from_iter(self.videos.iter().chain(&self.other_files).map(PlannedRow::new));
        if !app.style.is_plain() && app.style.format != OutputFormat::Name {
            output::list(&app.style, &PLANNED_UPLOADS, &rows, None)?;
        }
        exit_for_batch(self.failures, rows.len(), app)
    }
}
