//! Remembers the members of a cluster between runs, so that a client outlives the node that it was given.
//!
//! A remembered address may belong to anybody by now. With accounts, TLS sends a token only to a node whose
//! certificate the cluster's authority has signed. Without them there is no token, and each call names the cluster.

use std::{fmt, fs, io, path::PathBuf, str::FromStr};

use tracing::debug;
use vs_core::id::ClusterId;

/// The nodes of one cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Members {
    pub cluster: ClusterId,
    pub addrs: Vec<String>,
}

impl fmt::Display for Members {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.cluster, self.addrs.join(" "))
    }
}

impl FromStr for Members {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let mut words = text.split_whitespace();
        let cluster = words.next().ok_or(())?.parse().map_err(drop)?;
        Ok(Self { cluster, addrs: words.map(str::to_owned).collect() })
    }
}

/// The file with the members that were last seen behind some endpoints. It may be lost at any time.
#[derive(Clone, Debug)]
pub struct MembersFile(pub PathBuf);

impl MembersFile {
    #[must_use]
    pub fn read(&self) -> Option<Members> {
        fs::read_to_string(&self.0).ok()?.parse().ok()
    }

    /// Saves the members of a cluster. A single node needs no file.
    pub(super) fn update(&self, members: &Members) {
        let worth_saving = Some(members).filter(|members| members.addrs.len() > 1);
        if self.read().as_ref() == worth_saving {
            return;
        }

        let saved =
            worth_saving.map_or_else(|| fs::remove_file(&self.0), |members| self.write(members));
        if let Err(error) = saved {
            debug!(path = %self.0.display(), %error, "cannot remember the members of the cluster");
        }
    }

    fn write(&self, members: &Members) -> io::Result<()> {
        let draft = self.0.with_extension(std::process::id().to_string());
        fs::create_dir_all(self.0.parent().unwrap_or(&self.0))?;
        fs::write(&draft, members.to_string())?;
        fs::rename(draft, &self.0)
    }
}
