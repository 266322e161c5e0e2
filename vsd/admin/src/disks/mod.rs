//! The disks of this node, as `vsctl disk` plans, changes and follows them.

mod change;
mod configured;
mod forecast;
mod proposal;
mod videos;
mod work;
