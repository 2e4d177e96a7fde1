//! The console's state and key handling, independent of the terminal.
//!
//! The console shows snapshots of the cluster, either live or replayed from a recording. An
//! approval is a playbook's action that waits for a person.

use super::live::{ConsoleRequest, ConsoleResponse};
use super::recording::PlaybackCommand;
use super::rows::{PAGES, Row, Urgency, headline, rows};
use super::snapshot::{Approval, Snapshot};
use super::triage::Change;
use domain::{FindingId, Incident};
use formatting::visible;
use incidents::{ClosingReason, IncidentId, MAX_COMMENT_BYTES};
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use std::time::Instant;

const PAGE_LINES: isize = 10;

/// An effect of a key press that the event loop carries out.
pub enum UiCommand {
    Quit,
    Request(ConsoleRequest),
    Seek(PlaybackCommand),
}

/// The view of one incident or approval.
#[derive(Default)]
pub struct Detail {
    /// The incident as it was shown. Actions change only these findings.
    incident: Option<Incident>,
    heading: Vec<String>,
    history: Vec<String>,
    explanation: String,
    /// Index of the first visible line.
    pub scroll: usize,
}

impl Detail {
    pub fn lines(&self) -> impl Iterator<Item = &str> {
        let history = self.history.iter().map(String::as_str);
        let heading = self.heading.iter().map(String::as_str);
        heading.chain([""]).chain(history).chain([""]).chain(self.explanation.lines())
    }
}

/// The purpose of the text in a [`Draft`].
#[derive(Clone, Copy)]
enum Prompt {
    Comment,
    Assignee,
    Merge,
}

/// The text that is being typed for an incident.
pub struct Draft {
    prompt: Prompt,
    incident: IncidentId,
    pub text: String,
}

impl Draft {
    pub fn prompt(&self) -> String {
        match self.prompt {
            Prompt::Comment => format!("Comment on {}: ", self.incident),
            Prompt::Assignee => format!("Assign {} to (empty for nobody): ", self.incident),
            Prompt::Merge => format!("Merge {} with incident: ", self.incident),
        }
    }
}

/// The console's UI state.
#[derive(Default)]
pub struct App {
    /// The index of the current page in `PAGES`.
    pub page: usize,
    /// The snapshot on display. `updated_at` is the time at which it arrived.
    pub snapshot: Snapshot,
    pub updated_at: Option<Instant>,
    pub headline: (Urgency, String),
    pub header: String,
    pub rows: Vec<Row>,
    /// The selected row of each page.
    selection: [usize; PAGES.len()],
    pub filter: String,
    pub editing_filter: bool,
    /// The detail view, which replaces the rows while it is open.
    pub open: Option<Detail>,
    pub help: bool,
    pub paused: bool,
    /// The outcome of the last change.
    pub message: String,
    pub is_replay: bool,
    /// The text being typed. While there is one, keys edit it instead of acting as commands.
    pub draft: Option<Draft>,
}

impl App {
    pub fn new(is_replay: bool) -> Self {
        let headline = (Urgency::Normal, "Connecting to the cluster…".into());
        Self { headline, is_replay, ..Self::default() }
    }

    /// Displays a new snapshot, unless the display is paused.
    pub fn update(&mut self, snapshot: Snapshot) {
        if self.paused {
            return;
        }
        self.headline = headline(&snapshot);
        self.snapshot = snapshot;
        self.updated_at = Some(Instant::now());
        self.refresh_rows();
    }

    pub fn handle_response(&mut self, response: ConsoleResponse) {
        let (id, history, explanation) = match response {
            ConsoleResponse::Failed(error) => {
                self.message = format!("failed: {error}");
                return;
            }
            ConsoleResponse::Changed { incident, history, message } => {
                self.message = message;
                (incident, history, None)
            }
            ConsoleResponse::Details { incident, history, explanation } => {
                (incident, history, Some(explanation))
            }
        };

        if let Some(open) = &mut self.open
            && open.incident.as_ref().is_some_and(|incident| incident.id == id.to_string())
        {
            open.history = history;
            if let Some(explanation) = explanation {
                open.explanation = explanation;
            }
        }
    }

    pub fn selected(&self) -> usize {
        self.selection[self.page].min(self.rows.len().saturating_sub(1))
    }

    /// Rebuilds the rows of the current page. The selection follows its incident if the order
    /// changes.
    fn refresh_rows(&mut self) {
        let selected_id = self.selected_subject().map(str::to_owned);
        let (header, all) = rows(&self.snapshot, self.page);
        let all: Vec<Row> = all.into_iter().filter_map(|row| row.filtered(&self.filter)).collect();

        if let Some(index) =
            selected_id.and_then(|id| all.iter().position(|row| row.subject.as_ref() == Some(&id)))
        {
            self.selection[self.page] = index;
        }
        self.header = header;
        self.rows = all;
    }

    fn switch_page(&mut self, page: usize) {
        self.page = page;
        self.open = None;
        // Otherwise `refresh_rows` would follow a selection taken from the previous page's rows.
        self.rows = Vec::new();
        self.refresh_rows();
    }

    fn move_by(&mut self, lines: isize) {
        if let Some(open) = &mut self.open {
            let last = open.lines().count().saturating_sub(1);
            open.scroll = open.scroll.saturating_add_signed(lines).min(last);
            return;
        }
        let last = self.rows.len().saturating_sub(1);
        self.selection[self.page] = self.selected().saturating_add_signed(lines).min(last);
    }

    /// Returns the ID of the incident or playbook run in the selected row.
    fn selected_subject(&self) -> Option<&str> {
        self.rows.get(self.selected())?.subject.as_deref()
    }

    /// Returns the open incident, or else the selected one.
    fn incident(&self) -> Option<&Incident> {
        match &self.open {
            Some(open) => open.incident.as_ref(),
            None => {
                let id = self.selected_subject()?;
                self.snapshot.incidents.iter().find(|incident| incident.id == id)
            }
        }
    }

    /// Opens the detail view of the selected incident or approval. For an incident, returns the
    /// request for its history and the explanation of its first finding.
    fn open(&mut self) -> Option<UiCommand> {
        let Some(incident) = self.incident().cloned() else {
            let run = self.selected_subject()?;
            let approval = self.snapshot.approvals.iter().find(|approval| approval.run == run)?;
            self.open = Some(Detail { heading: approval_heading(approval), ..Detail::default() });
            return None;
        };

        let request = ConsoleRequest::Open(incident.id.parse().ok()?, *incident.findings.first()?);
        let explanation = if self.is_replay {
            "Recordings have no explanations; use `watchfire explain`.".into()
        } else {
            "Loading the explanation…".into()
        };
        let heading = heading(&incident);
        let incident = Some(incident);
        self.open = Some(Detail { incident, heading, explanation, ..Detail::default() });
        Some(UiCommand::Request(request))
    }

    /// Returns the incident that a key acts on, unless this is a recording.
    fn target(&mut self) -> Option<(IncidentId, Incident)> {
        if self.is_replay {
            self.message = "recordings are read-only".into();
            return None;
        }
        let incident = self.incident()?;
        Some((incident.id.parse().ok()?, incident.clone()))
    }

    fn send(&mut self, request: ConsoleRequest) -> Option<UiCommand> {
        self.message = "saving…".into();
        Some(UiCommand::Request(request))
    }

    /// Requests a change of the current incident, given the findings that are shown.
    fn change(&mut self, change: impl FnOnce(Vec<FindingId>) -> Change) -> Option<UiCommand> {
        let (incident, shown) = self.target()?;
        self.send(ConsoleRequest::Change(incident, change(shown.findings)))
    }

    fn close(&mut self, reason: Option<ClosingReason>) -> Option<UiCommand> {
        self.change(|findings| Change::Close(findings, reason))
    }

    fn start_draft(&mut self, prompt: Prompt) {
        self.draft =
            self.target().map(|(incident, _)| Draft { prompt, incident, text: String::new() });
    }

    fn submit(&mut self, Draft { prompt, incident, text }: Draft) -> Option<UiCommand> {
        let change = match (prompt, text.trim()) {
            (Prompt::Assignee, name) => Change::Assign(name.into()),
            (_, "") => return None,
            (Prompt::Comment, text) => Change::Comment(text.into()),
            (Prompt::Merge, id) => match id.parse() {
                Ok(other) => Change::Merge(other),
                Err(error) => {
                    self.message = format!("failed: {error}");
                    return None;
                }
            },
        };
        self.send(ConsoleRequest::Change(incident, change))
    }

    fn edit_draft(&mut self, code: KeyCode) -> Option<UiCommand> {
        let mut draft = self.draft.take()?;
        match code {
            KeyCode::Esc => return None,
            KeyCode::Enter => return self.submit(draft),
            KeyCode::Char(letter) if draft.text.len() + letter.len_utf8() <= MAX_COMMENT_BYTES => {
                draft.text.push(letter)
            }
            KeyCode::Backspace => drop(draft.text.pop()),
            _ => {}
        }
        self.draft = Some(draft);
        None
    }

    pub fn handle_key(&mut self, key: KeyEvent) -> Option<UiCommand> {
        if key.modifiers.contains(KeyModifiers::CONTROL) {
            return (key.code == KeyCode::Char('c')).then_some(UiCommand::Quit);
        }
        if self.draft.is_some() {
            return self.edit_draft(key.code);
        }
        if self.editing_filter {
            self.edit_filter(key.code);
            return None;
        }
        // Any key closes the help.
        if std::mem::take(&mut self.help) {
            return None;
        }

        let seek = |step| Some(UiCommand::Seek(step));
        match key.code {
            KeyCode::Char('q') => return Some(UiCommand::Quit),
            KeyCode::Char('?') => self.help = true,
            KeyCode::Char('z') => self.paused = !self.paused,
            KeyCode::Char('/') => self.editing_filter = true,
            KeyCode::Char(digit @ '1'..='6') => self.switch_page(digit as usize - '1' as usize),
            KeyCode::Tab => self.switch_page((self.page + 1) % PAGES.len()),
            KeyCode::BackTab => self.switch_page((self.page + PAGES.len() - 1) % PAGES.len()),
            KeyCode::Char('j') | KeyCode::Down => self.move_by(1),
            KeyCode::Char('k') | KeyCode::Up => self.move_by(-1),
            KeyCode::PageDown => self.move_by(PAGE_LINES),
            KeyCode::PageUp => self.move_by(-PAGE_LINES),
            KeyCode::Char('g') | KeyCode::Home => self.move_by(isize::MIN),
            KeyCode::Char('G') | KeyCode::End => self.move_by(isize::MAX),
            KeyCode::Enter => return self.open(),
            KeyCode::Esc if self.open.is_some() => self.open = None,
            KeyCode::Esc => {
                self.filter.clear();
                self.refresh_rows();
            }
            KeyCode::Right if self.is_replay => return seek(PlaybackCommand::By(1)),
            KeyCode::Left if self.is_replay => return seek(PlaybackCommand::By(-1)),
            KeyCode::Char(' ') if self.is_replay => return seek(PlaybackCommand::TogglePlay),
            KeyCode::Char('a') => return self.change(Change::Acknowledge),
            KeyCode::Char('i') => return self.change(|_| Change::ToggleContained),
            KeyCode::Char('c') => return self.close(None),
            KeyCode::Char('t') => return self.close(Some(ClosingReason::TruePositive)),
            KeyCode::Char('f') => return self.close(Some(ClosingReason::FalsePositive)),
            KeyCode::Char('e') => return self.close(Some(ClosingReason::Expected)),
            KeyCode::Char('m') => self.start_draft(Prompt::Comment),
            KeyCode::Char('A') => self.start_draft(Prompt::Assignee),
            KeyCode::Char('M') => self.start_draft(Prompt::Merge),
            KeyCode::Char('u') if !self.is_replay => return self.send(ConsoleRequest::Undo),
            _ => {}
        }
        None
    }

    fn edit_filter(&mut self, code: KeyCode) {
        match code {
            KeyCode::Char(letter) => self.filter.push(letter),
            KeyCode::Backspace => drop(self.filter.pop()),
            KeyCode::Esc => {
                self.filter.clear();
                self.editing_filter = false;
            }
            KeyCode::Enter => self.editing_filter = false,
            _ => {}
        }
        self.refresh_rows();
    }
}

/// Returns the lines of an incident's detail view that need no request to the cluster.
fn heading(incident: &Incident) -> Vec<String> {
    let time = formatting::span(incident.first_seen, incident.last_seen);
    vec![
        format!("{}  {}", incident.id, visible(&incident.title)),
        format!(
            "{} severity, {} matching events, {time}",
            incident.severity.name(),
            incident.count
        ),
        format!("Recommended action: {}", visible(&incident.advice)),
    ]
}

fn approval_heading(approval: &Approval) -> Vec<String> {
    let mut lines = vec![format!("{}: {}", approval.playbook, approval.question)];
    lines.extend(approval.plan.iter().map(|step| format!("  {step}")));
    lines.push(format!("It counts as rejected at {}.", approval.deadline));
    lines
        .push(format!("To answer, run `watchfire respond approve {}`, or `reject`.", approval.run));
    lines.iter().map(|line| visible(line)).collect()
}
