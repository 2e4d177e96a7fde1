//! Renders the console on a terminal of at least 80 x 24 characters.

use super::app::App;
use super::rows::{PAGES, Urgency};
use ratatui::Frame;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::{Color, Modifier, Style, Stylize as _};
use ratatui::text::{Line, Span, Text};
use ratatui::widgets::{Paragraph, Wrap};

/// Age in seconds from which a snapshot is marked as stale.
const STALE_AFTER_SECS: u64 = 3;

const KEY_HELP: &str = "\
1 to 6, Tab     overview, incidents, actors, cluster, models, audit log
j k, arrows     move one row; PageUp, PageDown: ten rows; g, G: first, last
Enter           open an incident or approval; Esc closes it
/               filter rows; Esc clears the filter
z               pause or resume updates

on the open or selected incident:
a               acknowledge, and take it if it has no assignee
A               assign to a colleague
i               mark as contained, or as not contained
M               merge with another incident, by its ID
m               comment; Enter saves, Esc discards
t, f            close as a true or false positive; models learn from it
e               close as expected, and add an exception for 30 days
c               close
u               undo the last change, with its label or exception

in a recording: left and right seek, space plays
q, Ctrl-C       quit";

const fn colour(level: Urgency) -> Color {
    match level {
        Urgency::Normal => Color::Reset,
        Urgency::Warning => Color::Yellow,
        Urgency::Critical => Color::Red,
    }
}

pub fn draw(frame: &mut Frame<'_>, app: &mut App) {
    let line = Constraint::Length(1);
    let areas = Layout::vertical([line, line, line, Constraint::Min(1), line]);
    let [pages, headline, header, body, footer] = areas.areas(frame.area());

    frame.render_widget(tabs(app), pages);
    let (level, text) = &app.headline;
    frame.render_widget(Line::from(&**text).bold().fg(colour(*level)), headline);

    if app.help {
        frame.render_widget(Text::from(KEY_HELP), body);
    } else if let Some(open) = &app.open {
        let lines: Vec<Line<'_>> = open.lines().skip(open.scroll).map(Line::from).collect();
        frame.render_widget(Paragraph::new(lines).wrap(Wrap { trim: false }), body);
    } else {
        frame.render_widget(Line::from(&*app.header).dim(), header);
        list(frame, app, body);
    }
    frame.render_widget(Line::from(status(app, footer.width)).dim(), footer);
}

/// Renders the page tabs, whether any node applies the control log (serving) and is in contact with
/// a quorum (durable), and whether events wait without verdicts.
fn tabs(app: &App) -> Line<'_> {
    let mut spans = Vec::new();
    for (number, name) in PAGES.iter().enumerate() {
        let tab = Span::raw(format!("{} {name}", number + 1));
        spans.push(if number == app.page { tab.add_modifier(Modifier::REVERSED) } else { tab });
        spans.push(Span::raw(" "));
    }

    let serving = app.snapshot.nodes.iter().any(|node| node.serving);
    let durable = app.snapshot.nodes.iter().any(|node| node.durable);
    for (name, on) in [("serving", serving), ("durable", durable)] {
        let (not, level) = if on { ("", Urgency::Normal) } else { ("NOT ", Urgency::Critical) };
        spans.push(Span::styled(format!(" {not}{name}"), Style::new().fg(colour(level))));
    }
    if app.snapshot.nodes.iter().any(|node| node.is_stalled) {
        spans.push(Span::styled(" STALLED", Style::new().fg(colour(Urgency::Critical))));
    }
    Line::from(spans)
}

/// Renders only the rows that are visible around the selection, however long the list is.
fn list(frame: &mut Frame<'_>, app: &App, area: Rect) {
    let height = usize::from(area.height);
    let selected = app.selected();
    let from = selected.saturating_sub(height.saturating_sub(1));
    let line = |(at, row): (usize, &super::rows::Row)| {
        let line = Line::from(row.text.clone()).fg(colour(row.urgency));
        if from + at == selected { line.add_modifier(Modifier::REVERSED) } else { line }
    };

    let lines: Vec<Line<'_>> =
        app.rows.iter().skip(from).take(height).enumerate().map(line).collect();
    let lines = if lines.is_empty() { vec![Line::from("no entries").dim()] } else { lines };
    frame.render_widget(Text::from(lines), area);
}

/// Returns the footer: the text being typed, the filter, or else the snapshot's time or age.
fn status(app: &App, width: u16) -> String {
    if let Some(draft) = &app.draft {
        // The end of a long comment stays in view.
        let prompt = draft.prompt();
        let text = &draft.text;
        let room = usize::from(width).saturating_sub(prompt.len() + 1);
        let end: String = text.chars().skip(text.chars().count().saturating_sub(room)).collect();
        return format!("{prompt}{end}_");
    }
    if app.editing_filter || !app.filter.is_empty() {
        return format!("/{}   {} rows   {}", app.filter, app.rows.len(), app.message);
    }

    let age = match app.updated_at.map(|since| since.elapsed().as_secs()) {
        _ if app.paused => format!("paused at {}", app.snapshot.at),
        _ if app.is_replay => format!("recorded at {}", app.snapshot.at),
        Some(age) if age >= STALE_AFTER_SECS => format!("{age} s old"),
        _ => app.snapshot.at.clone(),
    };
    format!("{age}   ? help   {}", app.message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::app::UiCommand;
    use crate::tui::live::ConsoleRequest;
    use crate::tui::snapshot::{NodeSummary, Snapshot};
    use crate::tui::triage::Change;
    use domain::entity::Entity;
    use domain::{FindingClass, FindingId, Incident, Severity, Timestamp};
    use incidents::ClosingReason;
    use ratatui::Terminal;
    use ratatui::backend::TestBackend;
    use ratatui::crossterm::event::{KeyCode, KeyEvent};

    fn snapshot() -> Snapshot {
        let incident = |n: u128, severity| Incident {
            id: format!("inc-{n:012}").into(),
            title: format!("Host 10.0.0.{n} scans\u{1b}[2J"),
            entity: Entity::Source("log".into()),
            class: FindingClass::Scan,
            techniques: Vec::new(),
            severity,
            score: 1.0,
            first_seen: Timestamp::from_micros(0),
            last_seen: Timestamp::from_micros(1_767_600_000_000_000),
            count: 3,
            findings: vec![FindingId(n)],
            actors: Vec::new(),
            actor_count: 0,
            advice: "Isolate it".into(),
            escalations: Vec::new(),
            parties: Vec::new(),
        };
        let node = NodeSummary {
            name: "eu-1".into(),
            role: "leader".into(),
            votes: true,
            serving: true,
            durable: true,
            ..NodeSummary::default()
        };
        let unreachable = NodeSummary {
            name: "us-1".into(),
            problems: vec!["unreachable".into()],
            ..NodeSummary::default()
        };
        Snapshot {
            at: "2026-06-01T00:00:00Z".into(),
            nodes: vec![node, unreachable],
            incidents: vec![incident(1, Severity::Critical), incident(2, Severity::Low)],
            ..Snapshot::default()
        }
    }

    fn render(app: &mut App) -> String {
        let mut terminal = Terminal::new(TestBackend::new(80, 24)).unwrap();
        terminal.draw(|frame| draw(frame, app)).unwrap();
        terminal.backend().to_string()
    }

    #[test]
    fn overview_lists_urgent_items_and_opens_incidents() {
        let mut app = App::new(false);
        let press = |app: &mut App, key| app.handle_key(KeyEvent::from(key));
        app.update(snapshot());
        let overview = render(&mut app);
        assert!(overview.contains("2 open incidents (1 critical), 1 system problem"), "{overview}");
        assert!(overview.contains("node us-1: unreachable"), "{overview}");
        assert!(overview.contains("10.0.0.2") && !overview.contains('\u{1b}'), "{overview}");
        press(&mut app, KeyCode::Char('2'));
        assert!(
            render(&mut app).contains("-         01-05 08:00 Host 10.0.0.2 scans"),
            "{}",
            render(&mut app)
        );
        press(&mut app, KeyCode::Down);
        // The selection follows its incident when others are inserted before it.
        let mut more = snapshot();
        let mut other = more.incidents[0].clone();
        other.id = "inc-000000000003".into();
        more.incidents.insert(0, other);
        app.update(more);
        assert!(press(&mut app, KeyCode::Enter).is_some());
        let open = render(&mut app);
        assert!(
            open.contains("Host 10.0.0.2") && open.contains("Recommended action: Isolate it"),
            "{open}"
        );
        let Some(UiCommand::Request(ConsoleRequest::Change(_, change))) =
            press(&mut app, KeyCode::Char('f'))
        else {
            panic!("the key sent no triage request")
        };
        assert!(matches!(change, Change::Close(_, Some(ClosingReason::FalsePositive))));
        assert!(render(&mut app).contains("saving…"));
    }
}
