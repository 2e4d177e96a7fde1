//! The console's state and key handling, independent of the terminal.

use super::live::{ConsoleRequest, ConsoleResponse};
use super::recording::PlaybackCommand;
use super::rows::{PAGES, Row, Urgency, headline, rows};
use super::snapshot::Snapshot;
use domain::{Classification, FindingId, Incident};
use node::bootstrap::{TriageStatus, TriageUpdate};
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use std::time::Instant;

const PAGE_LINES: isize = 10;

/// An effect of a key press that the event loop carries out.
pub enum UiCommand {
    Quit,
    Request(ConsoleRequest),
    Seek(PlaybackCommand),
}

pub struct IncidentDetail {
    pub id: String,
    pub lines: Vec<String>,
    /// Index of the first visible line.
    pub scroll: usize,
}

/// The console's UI state.
#[derive(Default)]
pub struct App {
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
    pub open: Option<IncidentDetail>,
    pub help: bool,
    pub paused: bool,
    /// The outcome of the last change.
    pub message: String,
    pub is_replay: bool,
    /// The findings affected by the last change, for undo.
    last_changed: Vec<FindingId>,
    added_exceptions: bool,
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
        (self.snapshot, self.updated_at) = (snapshot, Some(Instant::now()));
        self.refresh_rows();
    }

    pub fn handle_response(&mut self, response: ConsoleResponse) {
        match response {
            ConsoleResponse::Outcome(description) => self.message = description,
            ConsoleResponse::Explanation(id, text) => {
                let incident =
                    self.snapshot.incidents.iter().find(|one| one.findings.contains(&id));
                let is_open =
                    |open: &&mut IncidentDetail| incident.is_some_and(|one| *one.id == *open.id);
                if let Some(open) = self.open.as_mut().filter(is_open) {
                    open.lines.truncate(heading(incident).len());
                    open.lines.extend(text.lines().map(str::to_owned));
                }
            }
        }
    }

    pub fn selected(&self) -> usize {
        self.selection[self.page].min(self.rows.len().saturating_sub(1))
    }

    /// Rebuilds the rows of the current page. The selection follows its incident if the order
    /// changes.
    fn refresh_rows(&mut self) {
        let selected_id = self.rows.get(self.selected()).and_then(|row| row.incident.clone());
        let (header, mut all) = rows(&self.snapshot, self.page);
        let filter = self.filter.to_lowercase();
        all.retain(|row| row.text.to_lowercase().contains(&filter));
        if let Some(index) =
            selected_id.and_then(|id| all.iter().position(|r| r.incident.as_ref() == Some(&id)))
        {
            self.selection[self.page] = index;
        }
        (self.header, self.rows) = (header, all);
    }

    fn switch_page(&mut self, page: usize) {
        (self.page, self.open, self.rows) = (page, None, Vec::new());
        self.refresh_rows();
    }

    fn move_by(&mut self, lines: isize) {
        if let Some(open) = &mut self.open {
            let last = open.lines.len().saturating_sub(1);
            open.scroll = open.scroll.saturating_add_signed(lines).min(last);
            return;
        }
        let last = self.rows.len().saturating_sub(1);
        self.selection[self.page] = self.selected().saturating_add_signed(lines).min(last);
    }

    /// Returns the open incident, or else the selected one.
    fn incident(&self) -> Option<&Incident> {
        let row = self.rows.get(self.selected()).and_then(|row| row.incident.as_ref());
        let id = self.open.as_ref().map(|open| &open.id).or(row)?;
        self.snapshot.incidents.iter().find(|one| *one.id == **id)
    }

    fn open(&mut self) -> Option<UiCommand> {
        let incident = self.incident()?;
        let (first, id) = (*incident.findings.first()?, incident.id.to_string());
        let mut lines = heading(Some(incident));
        lines.push(match self.is_replay {
            true => "Recordings have no explanations; use `watchfire explain`.".into(),
            false => "Loading the explanation…".into(),
        });
        self.open = Some(IncidentDetail { id, lines, scroll: 0 });
        Some(UiCommand::Request(ConsoleRequest::Explain(first)))
    }

    fn triage(&mut self, update: TriageUpdate, description: &'static str) -> Option<UiCommand> {
        if self.is_replay {
            self.message = "recordings are read-only".into();
            return None;
        }
        (self.last_changed, self.added_exceptions) = (self.incident()?.findings.clone(), false);
        self.message = format!("{description}…");
        let ids = self.last_changed.clone();
        Some(UiCommand::Request(ConsoleRequest::Triage(ids, update, description)))
    }

    fn undo(&mut self) -> Option<UiCommand> {
        let last = std::mem::take(&mut self.last_changed);
        let open = TriageUpdate {
            status: Some(TriageStatus::Open),
            classification: Some(None),
            ..TriageUpdate::default()
        };
        let mut request = ConsoleRequest::Triage(last.clone(), open, "reopened, label removed");
        if self.added_exceptions {
            request = ConsoleRequest::SetExceptions(last.clone(), false, request.into());
        }
        (!last.is_empty()).then_some(UiCommand::Request(request))
    }

    fn mark_expected(&mut self) -> Option<UiCommand> {
        let closed = TriageUpdate { status: Some(TriageStatus::Closed), ..TriageUpdate::default() };
        let UiCommand::Request(then) = self.triage(closed, "expected, closed")? else {
            return None;
        };
        self.added_exceptions = true;
        let ids = self.last_changed.clone();
        Some(UiCommand::Request(ConsoleRequest::SetExceptions(ids, true, then.into())))
    }

    pub fn handle_key(&mut self, key: KeyEvent) -> Option<UiCommand> {
        if key.modifiers.contains(KeyModifiers::CONTROL) {
            return (key.code == KeyCode::Char('c')).then_some(UiCommand::Quit);
        }
        if self.editing_filter {
            self.edit_filter(key.code);
            return None;
        }
        if std::mem::take(&mut self.help) {
            return None;
        }
        let status = |status| TriageUpdate { status: Some(status), ..TriageUpdate::default() };
        let label = |label| TriageUpdate {
            classification: Some(Some(label)),
            ..status(TriageStatus::Closed)
        };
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
            KeyCode::Char('a') => {
                return self.triage(status(TriageStatus::InProgress), "in progress");
            }
            KeyCode::Char('c') => return self.triage(status(TriageStatus::Closed), "closed"),
            KeyCode::Char('t') => {
                return self.triage(label(Classification::TruePositive), "closed as true positive");
            }
            KeyCode::Char('f') => {
                return self
                    .triage(label(Classification::FalsePositive), "closed as false positive");
            }
            KeyCode::Char('e') => return self.mark_expected(),
            KeyCode::Char('u') => return self.undo(),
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
fn heading(incident: Option<&Incident>) -> Vec<String> {
    let Some(it) = incident else { return Vec::new() };
    let visible = text::visible;
    let time = text::span(it.first_seen, it.last_seen);
    vec![
        visible(&it.title),
        format!("{} severity, {} matching events, {time}", it.severity.name(), it.count),
        format!("Recommended action: {}", visible(&it.advice)),
        String::new(),
    ]
}
