//! What each part is given.

use std::{
    fs,
    path::{Path, PathBuf},
};

use crate::{
    commands::{seconds_of, vsctl},
    common::{
        BenchResult,
        lone_node::LoneNode,
        table::{Row, Samples, Table, Target},
    },
    inputs::Inputs,
};

/// One part at one size.
pub(crate) struct Run<'a> {
    pub(crate) table: &'a mut Table,
    pub(crate) inputs: &'a Inputs,
    /// An empty folder, which is deleted afterwards.
    pub(crate) dir: &'a Path,
    pub(crate) rounds: usize,
}

impl Run<'_> {
    /// Adds a row for samples in seconds, in each of which `amount` units were handled.
    pub(crate) fn row(&mut self, comparison: &Comparison<'_>, ours: &Samples, peer: &Samples) {
        let Comparison { what, amount, unit, peer: name, ratio_min } = *comparison;
        self.table.row(&Row {
            what,
            unit,
            ours: &ours.rates_of(amount),
            peer: Some((name, &peer.rates_of(amount))),
            target: Some(Target::AtLeast(ratio_min)),
        });
    }

    /// Returns an empty folder. An earlier one of this name is deleted.
    pub(crate) fn empty_folder(&self, name: &str) -> BenchResult<PathBuf> {
        let folder = self.dir.join(name);
        if folder.exists() {
            fs::remove_dir_all(&folder)?;
        }
        fs::create_dir(&folder)?;
        Ok(folder)
    }

    /// Starts a node with an empty library. The one before it must have been dropped.
    pub(crate) fn new_library(&self) -> BenchResult<LoneNode> {
        LoneNode::start(&self.empty_folder("library")?, &[])
    }

    /// Starts a node that has the videos of a folder.
    pub(crate) fn library_of(&self, folder: &Path) -> BenchResult<LoneNode> {
        let node = self.new_library()?;
        seconds_of(vsctl(&node, "upload --wait ready -r")?.arg(folder))?;
        Ok(node)
    }
}

/// The description of one row.
#[derive(Clone, Copy)]
pub(crate) struct Comparison<'a> {
    pub(crate) what: &'a str,
    pub(crate) amount: f64,
    pub(crate) unit: &'a str,
    pub(crate) peer: &'a str,
    pub(crate) ratio_min: f64,
}
