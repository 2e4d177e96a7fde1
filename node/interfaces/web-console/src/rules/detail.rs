//! One rule: its findings, its switches, and a form that edits and tests it.

use super::{COUNTING_NOTE, count_hits, rule_url, source_name, tags, test_result, unavailable};
use crate::forms::Form;
use crate::widgets::{badge, empty_state, icon, url_encode};
use crate::{Console, PageContent, PageRequest};
use admin::query::quote;
use admin::rules::{MAX_TEXT_BYTES, Rule, RuleCatalog, RuleTest};
use coordination::roles::Resource;
use domain::technique;
use formatting::{number, visible};
use maud::{Html, html};

/// A submitted editor form, whose text is shown again with the test result or the error.
pub struct Submission<'f> {
    pub form: &'f Form,
    pub outcome: Result<Trial, String>,
}

/// The result of trying a rule on pasted records, or on the archive.
pub enum Trial {
    Test(Box<RuleTest>),
    Backtest(search::BacktestReport),
}

pub async fn rule_page(
    api: &Console,
    request: &PageRequest,
    submitted: Option<&Submission<'_>>,
) -> PageContent {
    let catalog = api.rule_catalog().await;
    let name = request.param("rule");
    let found = catalog.as_ref().ok().and_then(|catalog| Some((catalog, catalog.find(name).ok()?)));
    let Some((catalog, rule)) = found else {
        let mut page =
            catalog.map_or_else(|problem| unavailable(problem.detail()), |_| not_found(name));
        if let Some(yaml) = submitted.and_then(|submitted| submitted.form.get("yaml")) {
            let draft = listing("Your unsaved text", yaml);
            page.left.push(html! { section.panel #rule-draft { (draft) } });
        }
        return page;
    };

    let denial = match (api.findings().cluster(), request.can_write(Resource::Playbooks)) {
        (None, _) => Some("Changing rules here requires a cluster.".to_owned()),
        (_, false) => Some(format!(
            "Your role {} can view and test rules. Changes require the detection-engineer role.",
            request.role
        )),
        _ => None,
    };

    let panels =
        vec![summary(api, catalog, rule).await, editor(rule, denial.as_deref(), submitted)];
    PageContent::single_column(&visible(&rule.title), head(rule, denial.is_none()), panels)
}

fn not_found(name: &str) -> PageContent {
    let advice = html! {
        "No rule has the ID or title \"" (visible(name))
        "\". It may be an indicator list, or a rule that was removed or that only one node has. "
        a href={ "/rules?q=" (url_encode(name)) } { "Search the rules" } "."
    };
    let panel =
        html! { section.panel #rule-list { (empty_state("find", "", "Unknown rule", &advice)) } };
    PageContent::unavailable("Rules", "whole", "Rule not found", panel)
}

fn head(rule: &Rule, can_edit: bool) -> Html {
    html! {
        div.head #head {
            div {
                p.path { a href="/rules" { "Rules" } " / " (visible(&rule.id)) }
                h1 { (badge(rule.level)) " " (visible(&rule.title)) }
                p.lede { (visible(&rule.description.replace('\n', " "))) }
                @if let Some(warning) = &rule.warning { p.say.warn { span { (visible(warning)) } } }
            }
            form.acts method="post" action="/do/rule" {
                (identity(rule, &rule.revision))
                @if rule.edited {
                    button.btn name="act" value="revert" disabled[!can_edit] { "Revert edit" }
                }
                @let (act, label) =
                    if rule.enabled { ("disable", "Disable") } else { ("enable", "Enable") };
                button.btn #rule-switch name="act" value=(act) disabled[!can_edit] { (label) }
            }
        }
    }
}

/// Renders the hidden fields that name the rule. `revision` is a hash of the text that the user
/// saw, by which the API refuses to overwrite somebody else's change.
fn identity(rule: &Rule, revision: &str) -> Html {
    html! {
        input type="hidden" name="id" value=(rule.id);
        input type="hidden" name="revision" value=(revision);
        input type="hidden" name="back" value=(rule_url(&rule.id));
    }
}

async fn summary(api: &Console, catalog: &RuleCatalog, rule: &Rule) -> Html {
    let hits = count_hits(api, &[rule]).await.map(|hits| hits[0]);
    // A correlation rule counts the matches of other rules. Both directions are listed.
    let counts_rule =
        |other: &&Rule| catalog.counted_by(other).any(|counted| counted.id == rule.id);
    let related: [(&str, Vec<&Rule>); 2] = [
        ("Counts matches of", catalog.counted_by(rule).collect()),
        ("Counted, even if disabled, by", catalog.rules.iter().filter(counts_rule).collect()),
    ];
    let technique = rule.technique.as_deref().map_or("None".into(), technique::label);
    let findings = format!("/threats?q={}", url_encode(&quote("rule", &rule.title)));

    html! {
        section.panel.rule-summary #rule-summary aria-label="Summary" {
            dl {
                div { dt { "State" } dd { @if rule.enabled { "Enabled" } (tags(rule)) } }
                div { dt { "Source" } dd { (visible(source_name(&rule.source))) } }
                div { dt { "Log source" } dd { (visible(&rule.log_source_name())) } }
                div { dt { "Technique" } dd { (visible(&technique)) } }

                @match &hits {
                    Ok(hits) => {
                        div {
                            dt { "Findings" }
                            dd { a href=(findings) {
                                (number(hits.findings))
                            } }
                        }
                        div { dt { "False positives" } dd { (hits.false_positive_share()) } }
                    }
                    Err(error) => { div { dt { "Findings" } dd { (error) } } }
                }

                @for (label, rules) in related.iter().filter(|(_, rules)| !rules.is_empty()) {
                    div {
                        dt { (label) }
                        @for other in rules {
                            dd { a href=(rule_url(&other.id)) { (visible(&other.title)) } }
                        }
                    }
                }
            }

            p.note { (COUNTING_NOTE) }
        }
    }
}

/// Renders the form that edits and tests a rule. `denial` is the reason why the user cannot save.
fn editor(rule: &Rule, denial: Option<&str>, submitted: Option<&Submission<'_>>) -> Html {
    let field = |name| submitted.and_then(|submitted| submitted.form.get(name));
    let can_edit = denial.is_none() && rule.is_editable();
    let save_note = match denial {
        Some(denial) => denial,
        None if can_edit => "Saving overrides the original on every node. You can revert.",
        None => "This rule shares its YAML with others; edit its source.",
    };
    let error = submitted.and_then(|submitted| submitted.outcome.as_ref().err());

    // A save conflicts if somebody else has changed the rule. The page then shows their version and
    // adopts its revision, so that a second save replaces it.
    let is_conflict = field("act") == Some("save") && field("revision") != Some(&rule.revision);
    let revision = field("revision").filter(|_| !is_conflict).unwrap_or(&rule.revision);
    // A live update skips a fragment whose `data-of` differs. It would otherwise give the text
    // being edited the revision of somebody else's change, or remove a test result.
    let shown = if submitted.is_some() { "submission" } else { &rule.revision };

    html! {
        form.cols.rule-editor #rule-editor method="post" action=(rule_url(&rule.id)) data-whole
            data-of=(shown)
        {
            (identity(rule, revision))

            @if let Some(error) = error {
                div.say.bad #rule-error role="alert" {
                    (icon("bad", "bad"))
                    div {
                        b {
                            @if field("act") == Some("save") { "Not saved" } @else { "Not tested" }
                        }
                        pre { @for line in error.lines() { (visible(line)) "\n" } }
                    }
                }
            }

            section.panel aria-labelledby="rule-definition" {
                header { h2 #rule-definition { "Definition" } }

                div.body.stack {
                    label.field {
                        span { "Sigma rule (YAML)" }
                        textarea #rule-yaml name="yaml" rows="26" spellcheck="false" wrap="off"
                            readonly[!can_edit]
                        {
                            (field("yaml").unwrap_or(&rule.yaml))
                        }
                    }
                    div.acts {
                        button.btn.main name="act" value="save" disabled[!can_edit] { "Save" }
                        p.note { (save_note) }
                    }
                }

                @if is_conflict { (listing("Current version, which Save replaces", &rule.yaml)) }
                @if rule.edited {
                    details.rule-original {
                        summary { "Original version" } pre tabindex="0" { (rule.original) }
                    }
                }
            }

            (test_panel(rule, submitted))
        }
    }
}

/// Renders the fields that try the rule on pasted records or on the archive, and the last result.
fn test_panel(rule: &Rule, submitted: Option<&Submission<'_>>) -> Html {
    let field = |name| submitted.and_then(|submitted| submitted.form.get(name));
    let trial = submitted.and_then(|submitted| submitted.outcome.as_ref().ok());

    html! {
        section.panel aria-labelledby="rule-test" {
            header { h2 #rule-test { "Test" } }

            div.body.stack {
                label.field {
                    span { "Log records, in any supported format" }
                    textarea #rule-records name="records" rows="7" spellcheck="false"
                        maxlength=(MAX_TEXT_BYTES)
                    {
                        (field("records").unwrap_or(""))
                    }
                }
                div.acts {
                    button.btn name="act" value="test" { "Test" }
                    p.note { "Uses the definition as shown. Nothing is stored." }
                }
                @if let Some(Trial::Test(test)) = trial {
                    (test_result::render(rule, test))
                }
                label.field {
                    span { "Archived events since, such as 7d; empty for all" }
                    input #rule-since name="since" value=(field("since").unwrap_or_default());
                }
                div.acts {
                    button.btn name="act" value="backtest" { "Backtest" }
                    @if matches!(trial, Some(Trial::Backtest(report)) if report.hits > 0) {
                        button.btn name="act" value="raise" { "Raise findings" }
                    }
                }
                @if matches!(trial, Some(Trial::Backtest(_))) && field("act") == Some("raise") {
                    p.note role="status" { "The matches are now in the queue of incidents." }
                }
                @if let Some(Trial::Backtest(report)) = trial {
                    (crate::widgets::events::backtest(report))
                }
            }
        }
    }
}

fn listing(title: &str, yaml: &str) -> Html {
    html! { div.rule-original { h2 { (title) } pre tabindex="0" { (yaml) } } }
}
