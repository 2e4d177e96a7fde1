//! Renders the [story](Story) of an intrusion as text.

use super::lines::{TextPage, shorten};
use crate::story::{APART_HEADING, Calendar, omission};
use formatting::{time, visible};
use incidents::story::{Answer, Line, Question, Story};

/// The longest command. Scripts are cut, but ordinary commands fit.
const MAX_COMMAND_CHARS: usize = 170;

/// The length of a step in an answer. The story has all of it.
const MAX_ANSWER_CHARS: usize = 120;

/// Shows the answers that the parties and the actions do not already give.
pub(super) fn show_answers(page: &mut TextPage, answers: &[Answer<'_>]) {
    for Answer { question, text, lines } in answers {
        let mut label = match question {
            Question::WayIn => "way in",
            Question::Taken => "taken",
            Question::LastSeen => "last seen",
            Question::LeftBehind => "left",
            Question::Reached | Question::Actions => continue,
        };
        let is_list = matches!(question, Question::Taken | Question::LeftBehind);
        let steps = lines.iter().map(|line| {
            // A rule's title is shorter and clearer than a long command.
            let rule = line.cause.and_then(|cause| cause.rule());
            let rule = rule.filter(|_| is_list && line.found.is_none());
            let text = shorten(&visible(rule.unwrap_or(&line.text)), MAX_ANSWER_CHARS);
            format!("{} {text}", time(line.time))
        });

        // The parties already name what was added.
        let is_told = text.is_empty() || (is_list && !lines.is_empty());
        for row in (!is_told).then(|| visible(text)).into_iter().chain(steps) {
            page.field(std::mem::take(&mut label), &row);
        }
    }
}

pub(super) fn show_story(page: &mut TextPage, story: &Story<'_>) {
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
