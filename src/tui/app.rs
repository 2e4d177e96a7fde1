//! The console's state and key handling, independent of the terminal.

use super::live::{Asked, Told};
use super::rows::{Mark, PAGES, Row, headline, rows};
use super::seen::Seen;
use super::tape::Step;
use node::bootstrap::{Said, Status};
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use std::time::Instant;
use threat::{Classification, Incident, ThreatId};

/// Lines scrolled by PageUp and PageDown.
const PAGE: isize = 10;

/// An effect of a key press that the event loop carries out.
pub enum Wish {
    Quit,
    /// Send a request to the cluster.
    Ask(Asked),
    /// Navigate the recording.
    Time(Step),
}

/// The detail view of an incident.
pub struct Open {
    pub id: String,
    pub lines: Vec<String>,
    /// Index of the first visible line.
    pub from: usize,
}

/// The console's UI state.
pub struct App {
    pub page: usize,
    /// The snapshot on display. `updated_at` is the time at which it arrived.
    pub seen: Seen,
    pub since: Option<Instant>,
    pub headline: (Mark, String),
    pub header: String,
    pub rows: Vec<Row>,
    /// The selected row of each page.
    at: [usize; PAGES.len()],
    pub filter: String,
    pub typing: bool,
    pub open: Option<Open>,
    pub help: bool,
    pub held: bool,
    /// The outcome of the last change.
    pub note: String,
    pub replays: bool,
    /// The findings affected by the last change, for undo.
    last: Vec<ThreatId>,
    /// Whether the last change added exceptions.
    excepted: bool,
}

impl App {
    pub fn new(replays: bool) -> Self {
        Self {
            page: 0,
            seen: Seen::default(),
            since: None,
            headline: (Mark::Fine, "Looking at the cluster…".into()),
            header: String::new(),
            rows: Vec::new(),
            at: [0; PAGES.len()],
            filter: String::new(),
            typing: false,
            open: None,
            help: false,
            held: false,
            note: String::new(),
            replays,
            last: Vec::new(),
            excepted: false,
        }
    }

    /// Displays a new snapshot, unless the display is paused.
    pub fn take(&mut self, seen: Seen) {
        if self.held {
            return;
        }
        self.headline = headline(&seen);
        (self.seen, self.since) = (seen, Some(Instant::now()));
        self.list();
    }

    /// Applies a response from the cluster.
    pub fn hear(&mut self, told: Told) {
        match told {
            Told::Done(words) => self.note = words,
            Told::Reasons(id, text) => {
                let incident = self.seen.incidents.iter().find(|one| one.threats.contains(&id));
                let is_open = |open: &&mut Open| incident.is_some_and(|one| *one.id == *open.id);
                if let Some(open) = self.open.as_mut().filter(is_open) {
                    open.lines.truncate(heading(incident).len());
                    open.lines.extend(text.lines().map(str::to_owned));
                }
            }
        }
    }

    /// Returns the index of the selected row.
    pub fn chosen(&self) -> usize {
        self.at[self.page].min(self.rows.len().saturating_sub(1))
    }

    /// Rebuilds the rows of the current page. The selection follows its incident if the order
    /// changes.
    fn list(&mut self) {
        let chosen = self.rows.get(self.chosen()).and_then(|row| row.incident.clone());
        let (header, mut all) = rows(&self.seen, self.page);
        let filter = self.filter.to_lowercase();
        all.retain(|row| row.text.to_lowercase().contains(&filter));
        if let Some(at) =
            chosen.and_then(|id| all.iter().position(|r| r.incident.as_ref() == Some(&id)))
        {
            self.at[self.page] = at;
        }
        (self.header, self.rows) = (header, all);
    }

    fn go(&mut self, page: usize) {
        (self.page, self.open, self.rows) = (page, None, Vec::new());
        self.list();
    }

    fn by(&mut self, lines: isize) {
        if let Some(open) = &mut self.open {
            let last = open.lines.len().saturating_sub(1);
            open.from = open.from.saturating_add_signed(lines).min(last);
            return;
        }
        let last = self.rows.len().saturating_sub(1);
        self.at[self.page] = self.chosen().saturating_add_signed(lines).min(last);
    }

    /// Returns the open incident, or else the selected one.
    fn incident(&self) -> Option<&Incident> {
        let row = self.rows.get(self.chosen()).and_then(|row| row.incident.as_ref());
        let id = self.open.as_ref().map(|open| &open.id).or(row)?;
        self.seen.incidents.iter().find(|one| *one.id == **id)
    }

    fn open(&mut self) -> Option<Wish> {
        let incident = self.incident()?;
        let (first, id) = (*incident.threats.first()?, incident.id.to_string());
        let mut lines = heading(Some(incident));
        lines.push(match self.replays {
            true => "Reasons are not recorded: `watchfire explain` has them.".into(),
            false => "Looking for the reasons…".into(),
        });
        self.open = Some(Open { id, lines, from: 0 });
        Some(Wish::Ask(Asked::Reasons(first)))
    }

    fn say(&mut self, said: Said, words: &'static str) -> Option<Wish> {
        if self.replays {
            self.note = "this is a recording: nothing can be changed".into();
            return None;
        }
        (self.last, self.excepted) = (self.incident()?.threats.clone(), false);
        self.note = format!("{words}…");
        Some(Wish::Ask(Asked::Say(self.last.clone(), said, words)))
    }

    fn take_back(&mut self) -> Option<Wish> {
        let last = std::mem::take(&mut self.last);
        let open =
            Said { status: Some(Status::Open), classification: Some(None), ..Said::default() };
        let mut asked = Asked::Say(last.clone(), open, "open again, without a label");
        if self.excepted {
            asked = Asked::Expect(last.clone(), false, asked.into());
        }
        (!last.is_empty()).then_some(Wish::Ask(asked))
    }

    fn expect(&mut self) -> Option<Wish> {
        let closed = Said { status: Some(Status::Closed), ..Said::default() };
        let Wish::Ask(then) = self.say(closed, "expected, closed")? else { return None };
        self.excepted = true;
        Some(Wish::Ask(Asked::Expect(self.last.clone(), true, then.into())))
    }

    /// Handles a key press.
    pub fn key(&mut self, key: KeyEvent) -> Option<Wish> {
        if key.modifiers.contains(KeyModifiers::CONTROL) {
            return (key.code == KeyCode::Char('c')).then_some(Wish::Quit);
        }
        if self.typing {
            self.letter(key.code);
            return None;
        }
        if std::mem::take(&mut self.help) {
            return None;
        }
        let status = |status| Said { status: Some(status), ..Said::default() };
        let label = |label| Said { classification: Some(Some(label)), ..status(Status::Closed) };
        match key.code {
            KeyCode::Char('q') => return Some(Wish::Quit),
            KeyCode::Char('?') => self.help = true,
            KeyCode::Char('z') => self.held = !self.held,
            KeyCode::Char('/') => self.typing = true,
            KeyCode::Char(digit @ '1'..='6') => self.go(digit as usize - '1' as usize),
            KeyCode::Tab => self.go((self.page + 1) % PAGES.len()),
            KeyCode::BackTab => self.go((self.page + PAGES.len() - 1) % PAGES.len()),
            KeyCode::Char('j') | KeyCode::Down => self.by(1),
            KeyCode::Char('k') | KeyCode::Up => self.by(-1),
            KeyCode::PageDown => self.by(PAGE),
            KeyCode::PageUp => self.by(-PAGE),
            KeyCode::Char('g') | KeyCode::Home => self.by(isize::MIN),
            KeyCode::Char('G') | KeyCode::End => self.by(isize::MAX),
            KeyCode::Enter => return self.open(),
            KeyCode::Esc if self.open.is_some() => self.open = None,
            KeyCode::Esc => {
                self.filter.clear();
                self.list();
            }
            KeyCode::Right if self.replays => return Some(Wish::Time(Step::By(1))),
            KeyCode::Left if self.replays => return Some(Wish::Time(Step::By(-1))),
            KeyCode::Char(' ') if self.replays => return Some(Wish::Time(Step::Play)),
            KeyCode::Char('a') => return self.say(status(Status::InProgress), "in progress"),
            KeyCode::Char('c') => return self.say(status(Status::Closed), "closed"),
            KeyCode::Char('t') => {
                return self.say(label(Classification::TruePositive), "a true positive, closed");
            }
            KeyCode::Char('f') => {
                return self.say(label(Classification::FalsePositive), "a false positive, closed");
            }
            KeyCode::Char('e') => return self.expect(),
            KeyCode::Char('u') => return self.take_back(),
            _ => {}
        }
        None
    }

    /// Handles a key press while the filter is being edited.
    fn letter(&mut self, code: KeyCode) {
        match code {
            KeyCode::Char(letter) => self.filter.push(letter),
            KeyCode::Backspace => drop(self.filter.pop()),
            KeyCode::Esc => {
                self.filter.clear();
                self.typing = false;
            }
            KeyCode::Enter => self.typing = false,
            _ => {}
        }
        self.list();
    }
}

/// Returns the lines of an incident's detail view that need no request to the cluster.
fn heading(incident: Option<&Incident>) -> Vec<String> {
    let Some(it) = incident else { return Vec::new() };
    let visible = text::visible;
    let time = text::span(it.first_seen, it.last_seen);
    vec![
        visible(&it.title),
        format!("{} severity, {} verdicts, {time}", it.severity.name(), it.count),
        format!("what to do: {}", visible(&it.advice)),
        String::new(),
    ]
}
