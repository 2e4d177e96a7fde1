//! Renders the console on a terminal of at least 80 x 24 characters.

use super::app::App;
use super::rows::{Mark, PAGES};
use ratatui::Frame;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::{Color, Modifier, Style, Stylize as _};
use ratatui::text::{Line, Span, Text};
use ratatui::widgets::{Paragraph, Wrap};

/// Age in seconds from which a snapshot is marked as stale.
const OLD: u64 = 3;

/// The key reference.
const KEYS: &str = "\
1 to 6, Tab     overview, threats, actors, cluster, models, audit log
j k, arrows     one line; PageUp and PageDown ten; g and G to the ends
Enter           open the incident with its reasons; Esc leaves it
/               show only lines with a text; Esc shows all again
z               hold what is shown, or go on

on an incident, open or chosen:
a               somebody works on it
t, f            a true positive, a false positive: models learn from it
e               expected: an exception hides the like for 30 days
c               closed
u               take the last of these back: open again, without a label

in a recording: left and right go through time, space plays
q, Ctrl-C       leave";

const fn colour(mark: Mark) -> Color {
    match mark {
        Mark::Fine => Color::Reset,
        Mark::Warning => Color::Yellow,
        Mark::Bad => Color::Red,
    }
}

pub fn draw(frame: &mut Frame<'_>, app: &mut App) {
    let areas = Layout::vertical([
        Constraint::Length(1),
        Constraint::Length(1),
        Constraint::Length(1),
        Constraint::Min(1),
        Constraint::Length(1),
    ]);
    let [pages, headline, header, body, foot] = areas.areas(frame.area());
    frame.render_widget(tabs(app), pages);
    let (mark, words) = &app.headline;
    frame.render_widget(Line::from(&**words).bold().fg(colour(*mark)), headline);
    if app.help {
        frame.render_widget(Text::from(KEYS), body);
    } else if let Some(open) = &app.open {
        let lines: Vec<Line<'_>> =
            open.lines.iter().skip(open.from).map(|line| Line::from(&**line)).collect();
        frame.render_widget(Paragraph::new(lines).wrap(Wrap { trim: false }), body);
    } else {
        frame.render_widget(Line::from(&*app.header).dim(), header);
        list(frame, app, body);
    }
    frame.render_widget(Line::from(status(app)).dim(), foot);
}

/// Renders the page tabs and the serving and durability indicators.
fn tabs(app: &App) -> Line<'_> {
    let mut spans = Vec::new();
    for (number, name) in PAGES.iter().enumerate() {
        let style = match number == app.page {
            true => Style::new().add_modifier(Modifier::REVERSED),
            false => Style::new(),
        };
        spans.push(Span::styled(format!(" {} {name} ", number + 1), style));
    }
    let all = |light: fn(&super::seen::Node) -> bool| {
        !app.seen.nodes.is_empty() && app.seen.nodes.iter().any(light)
    };
    for (name, on) in [("serving", all(|node| node.serving)), ("durable", all(|node| node.durable))]
    {
        let (word, mark) =
            if on { (name.to_owned(), Mark::Fine) } else { (format!("NOT {name}"), Mark::Bad) };
        spans.push(Span::styled(format!(" {word}"), Style::new().fg(colour(mark))));
    }
    Line::from(spans)
}

/// Renders only the rows that are visible around the selection, however long the list is.
fn list(frame: &mut Frame<'_>, app: &App, area: Rect) {
    let (height, chosen) = (usize::from(area.height), app.chosen());
    let from = chosen.saturating_sub(height.saturating_sub(1));
    let line = |(at, row): (usize, &super::rows::Row)| {
        let line = Line::from(row.text.clone()).fg(colour(row.mark));
        if from + at == chosen { line.add_modifier(Modifier::REVERSED) } else { line }
    };
    let lines: Vec<Line<'_>> =
        app.rows.iter().skip(from).take(height).enumerate().map(line).collect();
    let lines = if lines.is_empty() { vec![Line::from("nothing here").dim()] } else { lines };
    frame.render_widget(Text::from(lines), area);
}

fn status(app: &App) -> String {
    if app.typing || !app.filter.is_empty() {
        return format!("/{}   {} lines", app.filter, app.rows.len());
    }
    let age = match app.since.map(|since| since.elapsed().as_secs()) {
        _ if app.held => format!("held at {}", app.seen.at),
        _ if app.replays => format!("recorded at {}", app.seen.at),
        Some(age) if age >= OLD => format!("{age} s old"),
        _ => app.seen.at.clone(),
    };
    format!("{age}   ? all keys   {}", app.note)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::seen::{Node, Seen};
    use ratatui::Terminal;
    use ratatui::backend::TestBackend;
    use ratatui::crossterm::event::{KeyCode, KeyEvent};
    use threat::entity::Entity;
    use threat::{Incident, Severity, ThreatClass, ThreatId, Timestamp};

    fn seen() -> Seen {
        let incident = |n: u128, severity| Incident {
            id: format!("i{n}").into(),
            title: format!("Host 10.0.0.{n} scans\u{1b}[2J"),
            entity: Entity::Source("log".into()),
            class: ThreatClass::Scan,
            techniques: Vec::new(),
            severity,
            score: 1.0,
            first_seen: Timestamp::from_micros(0),
            last_seen: Timestamp::from_micros(1_767_600_000_000_000),
            count: 3,
            threats: vec![ThreatId(n)],
            actors: Vec::new(),
            actor_count: 0,
            advice: "Isolate it".into(),
        };
        let node = Node {
            name: "eu-1".into(),
            role: "leader".into(),
            votes: true,
            serving: true,
            durable: true,
            ..Node::default()
        };
        let silent = Node {
            name: "us-1".into(),
            troubles: vec!["does not answer".into()],
            ..Node::default()
        };
        Seen {
            nodes: vec![node, silent],
            incidents: vec![incident(1, Severity::Critical), incident(2, Severity::Low)],
            ..Seen::default()
        }
    }

    fn shown(app: &mut App) -> String {
        let mut terminal = Terminal::new(TestBackend::new(80, 24)).unwrap();
        terminal.draw(|frame| draw(frame, app)).unwrap();
        terminal.backend().to_string()
    }

    #[test]
    fn what_needs_a_person_comes_first_and_opens() {
        let mut app = App::new(false);
        let press = |app: &mut App, key| app.key(KeyEvent::from(key));
        app.take(seen());
        let overview = shown(&mut app);
        assert!(overview.contains("2 things need you now."), "{overview}");
        assert!(overview.contains("node us-1: does not answer"), "{overview}");
        assert!(!overview.contains("10.0.0.2") && !overview.contains('\u{1b}'), "{overview}");
        press(&mut app, KeyCode::Char('2'));
        assert!(
            shown(&mut app).contains("01-05 08:00  Host 10.0.0.2 scans"),
            "{}",
            shown(&mut app)
        );
        press(&mut app, KeyCode::Down);
        // The selection follows its incident when others are inserted before it.
        let mut more = seen();
        let mut other = more.incidents[0].clone();
        other.id = "i3".into();
        more.incidents.insert(0, other);
        app.take(more);
        assert!(press(&mut app, KeyCode::Enter).is_some());
        let open = shown(&mut app);
        assert!(
            open.contains("Host 10.0.0.2") && open.contains("what to do: Isolate it"),
            "{open}"
        );
        let Some(super::super::app::Wish::Ask(_)) = press(&mut app, KeyCode::Char('f')) else {
            panic!("it is not labelled")
        };
        assert!(shown(&mut app).contains("a false positive, closed…"));
    }
}
