//! Buckets that keep what is deleted from them.

use vs_tests::{
    Node,
    line::{text, vsctl},
    s3::{Mode, S3, S3Proxy},
};

use crate::recovery::support::doctor_check;

const RULE: &str = "NoncurrentVersionExpiration";

#[test]
fn a_bucket_with_versions_is_reported_with_the_rule_that_frees_it() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let node = Node::start(&[]);
    let tools = node.tools();
    let flags = s3.flags_through(proxy.port);
    let added = vsctl(tools, &format!("tier add plain s3://films/plain {flags}")).ok();
    assert!(!added.err.contains(RULE), "{added}");

    // Garage has no versions.
    if s3.name == "minio" {
        s3.rclone("backend versioning s3:films Enabled").ok();
    } else {
        proxy.set(Mode::KeepsVersions);
    }
    vsctl(tools, &format!("tier add cold s3://films/tier {flags}")).ok().says(&[RULE]);
    vsctl(tools, &format!("backup create s3://films/backup {flags}")).ok().says(&[RULE]);
    vsctl(tools, "df").ok().says(&["old versions"]);

    let check = doctor_check(tools, "bucket-versions");
    let detail = text(&check["detail"]);
    assert!(detail.contains("tier cold") && detail.contains("s3://films/backup"), "{check}");
    assert!(check["status"] == "warning" && text(&check["remedy"]).contains(RULE), "{check}");
}
