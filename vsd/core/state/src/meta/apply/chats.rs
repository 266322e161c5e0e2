//! Messages beside a video, and the rules that its owner sets for them.

use vs_core::{
    id::VideoId,
    limit::{MESSAGE_CHARS_MAX, PAGE_ITEMS_MAX},
    media::kept_range::KeptRange,
};

use super::context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject};
use crate::meta::{
    command::live::ChatCommand,
    replay_rules::Rule,
    table::{
        Reason, Response, Subject,
        chats::{
            AUTHOR_CHARS_MAX, ChatMode, ChatRecord, Chats, MESSAGES_MAX, MUTED_MAX, MessageRecord,
            Messages,
        },
    },
};

impl ApplyContext<'_, '_> {
    pub(super) fn chat_command(&mut self, video: VideoId, command: &ChatCommand) -> ApplyResult {
        self.require_rule(Rule::Live)?;
        self.require_video(video)?;
        let mut chat = self.view().chat(video)?;

        match command {
            ChatCommand::Post(_) if chat.mode == ChatMode::Off => return reject(Reason::ChatOff),
            ChatCommand::Post(message) if chat.has_muted(&message.author) => {
                return reject(Reason::AuthorMuted);
            }
            ChatCommand::Post(message) => self.add_message(video, &mut chat, message)?,
            ChatCommand::Delete { number } => {
                if self.txn.load::<Messages>(&(video, *number))?.is_none() {
                    return reject(Reason::NoMessage { number: *number });
                }
                self.txn.delete::<Messages>(&(video, *number));
                chat.deleted += 1;
            }
            ChatCommand::SetMode { mode } => chat.mode = *mode,
            ChatCommand::Mute { author, is_muted: true } => {
                check_line(Subject::Author, author, AUTHOR_CHARS_MAX)?;
                chat.muted.insert(author.to_ascii_lowercase());
                check_count(Subject::MutedAuthors, chat.muted.len(), MUTED_MAX)?;
            }
            ChatCommand::Mute { author, is_muted: false } => {
                chat.muted.remove(&author.to_ascii_lowercase());
            }
            ChatCommand::CopyFrom { .. } if chat.posted > 0 => {}
            ChatCommand::CopyFrom { uncut, kept } => {
                self.copy_chat(*uncut, video, Some(*kept))?;
                return Ok(Response::Done);
            }
            ChatCommand::Restore { after, .. } if *after != chat.posted => {}
            ChatCommand::Restore { messages, .. } => {
                check_count(Subject::Messages, messages.len(), PAGE_ITEMS_MAX as usize)?;
                for message in messages {
                    self.add_message(video, &mut chat, message)?;
                }
            }
        }

        self.txn.put::<Chats>(&video, &chat);
        Ok(Response::Chat { last_number: chat.posted })
    }

    fn add_message(
        &mut self,
        video: VideoId,
        chat: &mut ChatRecord,
        message: &MessageRecord,
    ) -> Result<(), ApplyError> {
        check_line(Subject::Author, &message.author, AUTHOR_CHARS_MAX)?;
        check_line(Subject::Message, &message.text, MESSAGE_CHARS_MAX)?;

        chat.posted += 1;
        self.txn.put::<Messages>(&(video, chat.posted), message);
        let kept = usize::try_from(chat.posted - chat.deleted).unwrap_or(usize::MAX);
        check_count(Subject::Messages, kept, MESSAGES_MAX)
    }

    /// Gives a video without messages the rules of another, and its messages as far as they are `kept`.
    pub(super) fn copy_chat(
        &mut self,
        from: VideoId,
        to: VideoId,
        kept: Option<KeptRange>,
    ) -> Result<(), ApplyError> {
        let Some(rules) = self.txn.load::<Chats>(&from)? else { return Ok(()) };
        let mut chat = ChatRecord { posted: 0, deleted: 0, ..rules };

        for (_, message) in self.view().messages(from, 0, MESSAGES_MAX)? {
            let at_ms = message.position_ms;
            if let Some(position_ms) = kept.map_or(Some(at_ms), |kept| kept.position_ms(at_ms)) {
                self.add_message(to, &mut chat, &MessageRecord { position_ms, ..message })?;
            }
        }
        self.txn.put::<Chats>(&to, &chat);
        Ok(())
    }

    /// Moves the messages of a video that is trimmed, and deletes those of the parts that are cut away.
    pub(super) fn trim_chat(&mut self, video: VideoId, kept: KeptRange) -> Result<(), ApplyError> {
        let Some(mut chat) = self.txn.load::<Chats>(&video)? else { return Ok(()) };

        for (number, message) in self.view().messages(video, 0, MESSAGES_MAX)? {
            if let Some(position_ms) = kept.position_ms(message.position_ms) {
                self.txn
                    .put::<Messages>(&(video, number), &MessageRecord { position_ms, ..message });
            } else {
                self.txn.delete::<Messages>(&(video, number));
                chat.deleted += 1;
            }
        }
        self.txn.put::<Chats>(&video, &chat);
        Ok(())
    }

    /// Deletes a video's chat and messages. Writes nothing if it has no chat, to match builds
    /// without chats (CON-2).
    pub(super) fn forget_chat(&mut self, video: VideoId) -> Result<(), ApplyError> {
        if self.txn.load::<Chats>(&video)?.is_some() {
            for (number, _) in self.view().messages(video, 0, MESSAGES_MAX)? {
                self.txn.delete::<Messages>(&(video, number));
            }
            self.txn.delete::<Chats>(&video);
        }
        Ok(())
    }
}

fn check_line(what: Subject, text: &str, chars_max: usize) -> Result<(), ApplyError> {
    if text.is_empty() { reject(Reason::Empty { what }) } else { check_text(what, text, chars_max) }
}
