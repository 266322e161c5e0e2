//! One machine with failing disks: the mirror, healing and salvage, and how the owner hears of it.

mod changes;
mod damage;
mod identity;
mod mirror;
mod notifier_servers;
mod notifiers;
mod unmounted;
