//! Asks the cluster what a change of nodes would move, shows it, and checks whether there is enough
//! disk space.

use std::time::Duration;

use vs_client::{cli::OutputFormat, rpc};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    limit::DEFAULT_WEIGHT_MILLI,
    text::sanitize,
    unit::duration_in_words,
};
use vs_wire::v1::{self, NodeChange, NodeWish, PlannedNode};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{self, group_digits},
        style::Style,
    },
};

use crate::tables::plan::{PLANNED_NODES, PlannedNodeRow, REBALANCE_PLAN, RebalancePlanRow};

/// Changes of nodes, and what they would move.
#[derive(Clone, Debug)]
pub(crate) struct RebalancePlan {
    changes: Vec<NodeChange>,
    /// Whether the change adds a node, which may have joined already.
    adds: bool,
    pub(crate) answer: v1::PlanLayoutResponse,
}

impl RebalancePlan {
    /// Asks the cluster what these changes would move. Nothing is changed.
    pub(crate) async fn fetch(changes: Vec<NodeChange>, app: &App) -> Result<Self, Failure> {
        let request = v1::PlanLayoutRequest { changes: changes.clone() };
        let answer = app.query_long_running(request, rpc!(admin.plan_layout)).await?;
        Ok(Self { changes, adds: false, answer })
    }

    /// The plan for adding one node.
    pub(crate) async fn for_new_node(change: NodeChange, app: &App) -> Result<Self, Failure> {
        Ok(Self { adds: true, ..Self::fetch(vec![change], app).await? })
    }

    /// The plan for changing the desired state of one node.
    pub(crate) async fn for_node(node: NodeId, wish: NodeWish, app: &App) -> Result<Self, Failure> {
        Self::fetch(
            vec![NodeChange { node: node.0, wish: wish.into(), ..NodeChange::default() }],
            app,
        )
        .await
    }

    /// The changes in words: `+n6 (weight 1.0)`.
    fn describe_changes(&self) -> String {
        let newcomers = self.answer.nodes.iter().filter(|node| node.newcomer).map(added);
        let known = self.changes.iter().filter(|change| change.node > 0).map(|change| {
            match self.answer.nodes.iter().find(|node| node.node == change.node) {
                Some(planned) if self.adds => added(planned),
                planned => changed(change, planned),
            }
        });
        let words: Vec<_> = newcomers.chain(known).collect();
        if words.is_empty() { "no changes".to_owned() } else { words.join(", ") }
    }

    /// The plan in one line, such as `plan: +n6 (weight 1.0) → 8 035 chunks,
    /// 15.7 GiB move; n1 2 011 n2 1 998`.
    pub(crate) fn summary(&self, style: &Style) -> String {
        match self.answer.chunks {
            0 => format!("plan: {} → nothing moves", self.describe_changes()),
            _ => format!(
                "plan: {} → {} move{}",
                self.describe_changes(),
                self.data_to_move(style),
                self.others()
            ),
        }
    }

    /// `8 035 chunks, 15.7 GiB`.
    fn data_to_move(&self, style: &Style) -> String {
        if self.answer.chunks == 0 {
            return "nothing".to_owned();
        }
        format!(
            "{} chunks, {}",
            group_digits(self.answer.chunks),
            human::bytes(style, self.answer.bytes)
        )
    }

    /// What moves on or off the other nodes. Signs are left out when all of them send, or all
    /// receive.
    fn others(&self) -> String {
        let is_about = |node: &PlannedNode| {
            node.newcomer || self.changes.iter().any(|change| change.node == node.node)
        };
        let others: Vec<_> = self.answer.nodes.iter().filter(|node| !is_about(node)).collect();
        let sends = others.iter().any(|node| node.chunks_out > 0);
        let receives = others.iter().any(|node| node.chunks_in > 0);

        let moves = |node: &&PlannedNode| {
            let numbers = match (sends && receives, node.chunks_in, node.chunks_out) {
                (_, 0, 0) => return None,
                (false, chunks_in, chunks_out) => group_digits(chunks_in + chunks_out),
                (true, chunks_in, 0) => format!("+{}", group_digits(chunks_in)),
                (true, 0, chunks_out) => format!("-{}", group_digits(chunks_out)),
                (true, chunks_in, chunks_out) => {
                    format!("+{} -{}", group_digits(chunks_in), group_digits(chunks_out))
                }
            };
            Some(format!("{} {numbers}", NodeId(node.node)))
        };
        let moves: Vec<_> = others.iter().filter_map(moves).collect();
        if moves.is_empty() { String::new() } else { format!("; {}", moves.join(" ")) }
    }

    /// Shows the plan before a change: on stdout for a dry run, otherwise as messages.
    pub(crate) fn announce(&self, app: &App) -> anyhow::Result<()> {
        if app.dry_run {
            self.print(app, app.style.format == OutputFormat::Wide, |style| self.summary(style))?;
        } else {
            app.ui.message(&self.summary(&app.style));
            self.print_eta(app);
        }
        for why in &self.answer.why {
            app.ui.message(&format!("warning: {}", sanitize(why)));
        }
        Ok(())
    }

    fn print_eta(&self, app: &App) {
        if let Some(ms) = self.answer.eta_ms.filter(|ms| *ms > 0) {
            app.ui.message(&format!(
                "  takes about {} at the configured rate",
                duration_in_words(Duration::from_millis(ms))
            ));
        }
    }

    /// Prints the plan with a table of nodes.
    pub(crate) fn write_with_nodes(&self, app: &App) -> anyhow::Result<()> {
        self.print(app, true, |style| self.summary(style))
    }

    /// Prints what is still to be moved.
    pub(crate) fn write_remaining(
        &self,
        app: &App,
        words: impl FnOnce(&str) -> String,
    ) -> anyhow::Result<()> {
        self.print(app, app.style.format == OutputFormat::Wide, |style| {
            words(&self.data_to_move(style)) + &self.others()
        })
    }

    fn print(
        &self,
        app: &App,
        with_nodes: bool,
        line: impl FnOnce(&Style) -> String,
    ) -> anyhow::Result<()> {
        let row = RebalancePlanRow::new(&self.answer);
        output::item(&app.style, &REBALANCE_PLAN, &row, |_, style| {
            let rows: Vec<_> = self.answer.nodes.iter().map(PlannedNodeRow::new).collect();
            let nodes = if with_nodes {
                output::table(style, &PLANNED_NODES, &rows)
            } else {
                String::new()
            };
            nodes + &line(style) + "\n"
        })?;
        self.print_eta(app);
        Ok(())
    }

    /// Fails when a node would be too full.
    pub(crate) fn check_capacity(&self) -> Result<(), Failure> {
        if self.answer.fits {
            return Ok(());
        }
        let mut failure =
            Failure::new(ErrorCode::NoSpace, "not enough free disk space on the nodes");
        failure.why.clone_from(&self.answer.why);
        Err(failure.hint("see how another node would help: `vsctl layout plan --add ZONE`"))
    }
}

fn added(node: &PlannedNode) -> String {
    format!("+{} (weight {})", NodeId(node.node), weight_of(node))
}

fn changed(change: &NodeChange, planned: Option<&PlannedNode>) -> String {
    let id = NodeId(change.node);
    let none =
        PlannedNode { zone: change.zone.clone().unwrap_or_default(), ..PlannedNode::default() };
    let node = planned.unwrap_or(&none);
    match change.wish() {
        NodeWish::Out => return format!("-{id}"),
        NodeWish::Draining => return format!("drain {id}"),
        NodeWish::In if change.zone.is_none() && change.weight_milli.is_none() => {
            return format!("undrain {id} (weight {})", weight_of(node));
        }
        NodeWish::In | NodeWish::Unspecified => {}
    }

    let zone = change.zone.as_ref().map(|zone| format!("zone {}", sanitize(zone)));
    let weight = change.weight_milli.map(|_| format!("weight {}", weight_of(node)));
    format!("{id}: {}", zone.into_iter().chain(weight).collect::<Vec<_>>().join(", "))
}

/// The weight with at least one decimal, as in tables.
fn weight_of(node: &PlannedNode) -> String {
    format!("{:?}", f64::from(node.weight_milli) / f64::from(DEFAULT_WEIGHT_MILLI))
}

#[cfg(test)]
mod tests {
    use super::*;
    use vsctl_terminal::testing::test_style;

    fn node(id: u64, chunks_in: u64, chunks_out: u64) -> PlannedNode {
        PlannedNode {
            node: id,
            weight_milli: 1_000,
            chunks_in,
            chunks_out,
            ..PlannedNode::default()
        }
    }

    fn line(changes: &[NodeChange], chunks: u64, bytes: u64, nodes: &[PlannedNode]) -> String {
        let answer =
            v1::PlanLayoutResponse { chunks, bytes, nodes: nodes.to_vec(), ..Default::default() };
        RebalancePlan { changes: changes.to_vec(), adds: false, answer }
            .summary(&test_style(OutputFormat::Table))
    }

    #[test]
    fn plan_line_matches_the_spec() {
        let newcomer = PlannedNode { newcomer: true, ..node(6, 8_035, 0) };
        let nodes =
            [node(1, 0, 2_011), node(2, 0, 1_998), node(3, 0, 2_040), node(4, 0, 1_986), newcomer];
        let add = NodeChange { zone: Some("eu-2".to_owned()), ..NodeChange::default() };
        let expected = "plan: +n6 (weight 1.0) → 8 035 chunks, 15.7 GiB move; \
                        n1 2 011 n2 1 998 n3 2 040 n4 1 986";
        assert_eq!(line(&[add], 8_035, 16_858_000_000, &nodes), expected);

        let change =
            |node, wish: NodeWish| NodeChange { node, wish: wish.into(), ..NodeChange::default() };
        let leaves = [
            node(1, 2, 0),
            node(2, 1, 0),
            node(3, 0, 0),
            PlannedNode { weight_milli: 0, ..node(5, 0, 3) },
        ];
        for (wish, what) in [(NodeWish::Out, "-n5"), (NodeWish::Draining, "drain n5")] {
            let expected = format!("plan: {what} → 3 chunks, 6.0 MiB move; n1 2 n2 1");
            assert_eq!(line(&[change(5, wish)], 3, 6 << 20, &leaves), expected);
        }
        let back = line(&[change(5, NodeWish::In)], 0, 0, &[node(5, 0, 0)]);
        assert_eq!(back, "plan: undrain n5 (weight 1.0) → nothing moves");
    }

    #[test]
    fn nodes_that_send_and_receive_have_signs() {
        let half = PlannedNode { weight_milli: 500, ..node(2, 0, 9) };
        let set = NodeChange {
            node: 2,
            weight_milli: Some(500),
            zone: Some("b".to_owned()),
            ..NodeChange::default()
        };
        let shown =
            line(&[set], 11, 11 << 20, &[node(1, 9, 2), half, node(3, 2, 0), node(4, 0, 0)]);
        let expected = "plan: n2: zone b, weight 0.5 → 11 chunks, 11.0 MiB \
                        move; n1 +9 -2 n3 +2";
        assert_eq!(shown, expected);
        let still = line(&[], 5, 5 << 20, &[node(1, 0, 5), node(2, 5, 0)]);
        assert_eq!(still, "plan: no changes → 5 chunks, 5.0 MiB move; n1 -5 n2 +5");
    }

    #[test]
    fn rejects_plans_without_capacity() {
        let why = vec!["n3 would be 97 % full (limit 95 %)".to_owned()];
        let answer = v1::PlanLayoutResponse { why: why.clone(), ..Default::default() };
        let mut plan = RebalancePlan { changes: vec![], adds: false, answer };
        let refused = plan.check_capacity().unwrap_err();
        assert_eq!((refused.code, &refused.why), (ErrorCode::NoSpace, &why));
        plan.answer.fits = true;
        assert!(plan.check_capacity().is_ok());
    }
}
