//! Renders the [story](Story) of an intrusion as text.

use super::lines::{TextPage, shorten};
use crate::story::{APART_HEADING, Calendar, omission};
use formatting::visible;
use incidents::story::{Line, Story};

/// The steps of a story in a terminal.
pub(super) const MAX_LINES: usize = 24;

/// The longest command. Scripts are cut, but ordinary commands fit.
const MAX_COMMAND_CHARS: usize = 320;

pub(super) fn show_story(page: &mut TextPage, story: &Story<'_>) {
    page.blank();
    for thread in &story.threads {
        show_lines(page, &visible(&thread.heading), &thread.lines);
    }
    show_lines(page, APART_HEADING, &story.apart);
    if let Some(omission) = omission(story) {
        page.aside(&omission);
    }

    page.blank();
    for (index, (kind, values)) in story.indicators.lists().enumerate() {
        let name = if index == 0 { "hunt for" } else { "" };
        page.field(name, &format!("{kind}: {}", visible(&values.join(", "))));
    }
}

fn show_lines(page: &mut TextPage, heading: &str, lines: &[Line<'_>]) {
    let mut calendar = Calendar::default();
    for (index, line) in lines.iter().enumerate() {
        let (day, clock) = calendar.split(line.time);
        match day {
            Some(day) if index == 0 => page.subheading(&format!("{heading} ({day})")),
            Some(day) => page.aside(&day),
            None => {}
        }

        let title = line.cause.map(|cause| cause.title.as_str());
        let remarks: Vec<&str> =
            title.into_iter().chain(line.notes.iter().map(String::as_str)).collect();
        let text = shorten(&visible(&line.text), MAX_COMMAND_CHARS);
        page.step(&clock, line.depth, &text, &visible(&remarks.join("; ")));
    }
}
