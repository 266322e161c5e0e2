//! Tests of the state machine as a whole, by subject. Those that mix all commands at random need
//! what the leader decides, so they are in `vsd-core-cluster`.

mod access;
mod apps;
mod backups;
mod channels;
mod cleared_facts;
mod closing;
mod cluster_size;
mod content;
mod daily_views;
mod derived;
mod edit_basis;
mod events;
mod golden;
mod golden_24;
mod golden_25;
mod groups;
mod jobs;
mod kinds;
mod ladder;
mod library;
pub mod live;
mod nodes;
mod notifiers;
mod organisation;
mod phones;
mod pieces;
mod placement;
mod playlists;
mod recovery;
mod restore;
mod rules;
mod screens;
mod tiers;
mod tracks;
mod upgrade;
mod versions;
