//! Keeps a second camera card from replacing the first.
//!
//! Cameras rewrite their index files, but not their clips. So a card with another clip under a path that is taken is another
//! card, and gets a subfolder. A clip with the size and the date of the stored one is the same clip even if its bytes differ,
//! since that is what a misread card looks like.

use vs_core::error::{ErrorCode, Failure};
use vs_library::{
    files::cards::CARD_FILES_MAX,
    folder::FolderPath,
    kept::{path::KeptPath, tree::TreeFile},
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::access::caller::Caller;

use crate::videos::{file_reader::FileReader, service::Library};

const CARDS_PER_FOLDER_MAX: u32 = 10_000;

/// What a folder has of a card.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Likeness {
    /// None of its paths is taken.
    Unknown,
    Same,
    /// A path has a file of the same size with another date. Only the hash can tell whether a copy has changed the date.
    Undecided,
    Different,
}

impl Library {
    /// Returns the place of a card: the folder itself, or the first subfolder `Card N` that has this card or is new.
    #[boxed]
    pub async fn place_card(
        &self,
        caller: &Caller,
        request: &v1::PlaceCardRequest,
    ) -> Result<v1::CardPlace, Failure> {
        if request.files.len() > CARD_FILES_MAX {
            let what = format!("the request exceeds the maximum of {CARD_FILES_MAX} files");
            return Err(Failure::new(ErrorCode::Invalid, what));
        }
        self.meta.read().await?;
        let folder = FolderPath::of_tag(&request.folder);

        self.with_files(caller, |reader| {
            let mut needs_hash = Vec::new();
            for number in 1..=CARDS_PER_FOLDER_MAX {
                let subfolder = if number == 1 { String::new() } else { format!("Card {number}") };
                let top = folder.join(&subfolder);

                let fits = match compare_card(reader, &top, &request.files, &mut needs_hash)? {
                    Likeness::Same => true,
                    Likeness::Unknown if request.taken.contains(&subfolder) => false,
                    Likeness::Unknown => number == 1 || !reader.has_any(&top, &|_| true)?,
                    Likeness::Undecided | Likeness::Different => false,
                };
                if fits {
                    needs_hash.sort_unstable();
                    needs_hash.dedup();
                    return Ok(v1::CardPlace { subfolder, needs_hash });
                }
            }

            let what = format!("{folder} has the maximum of {CARDS_PER_FOLDER_MAX} cards");
            Err(Failure::new(ErrorCode::Conflict, what).hint("upload the card into another folder"))
        })
        .await
    }
}

/// Compares a card with what was uploaded below `top`. If only hashes can decide, their indexes are added to `needs_hash`.
fn compare_card(
    reader: &mut FileReader<'_>,
    top: &FolderPath,
    files: &[v1::CardFile],
    needs_hash: &mut Vec<u32>,
) -> Result<Likeness, Failure> {
    let mut of_card = Likeness::Unknown;
    let mut undecided = Vec::new();
    for (index, file) in (0..).zip(files) {
        let stored = reader.uploaded_as(&KeptPath::new(&file.path).under(top))?;
        let closest = stored.iter().map(|stored| compare_file(file, stored)).min();

        match closest.unwrap_or(Likeness::Unknown) {
            Likeness::Different => return Ok(Likeness::Different),
            Likeness::Undecided => undecided.push(index),
            Likeness::Same | Likeness::Unknown => {}
        }
        of_card = of_card.max(closest.unwrap_or(Likeness::Unknown));
    }

    needs_hash.append(&mut undecided);
    Ok(of_card)
}

fn compare_file(file: &v1::CardFile, stored: &TreeFile) -> Likeness {
    // A pack keeps whole seconds.
    let unit_ms = if stored.is_in_pack { 1_000 } else { 1 };
    let has_same_date = file.modified_at_ms / unit_ms == stored.modified_ms / unit_ms;

    match stored.extent.filter(|extent| extent.bytes == file.bytes) {
        None => Likeness::Different,
        Some(extent) if has_same_date || extent.sha256.0[..] == file.sha256 => Likeness::Same,
        Some(_) if file.sha256.is_empty() => Likeness::Undecided,
        Some(_) => Likeness::Different,
    }
}
