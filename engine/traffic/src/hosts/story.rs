//! The story format: a small language for host activity. A story lists the programs that run, their
//! command lines and children, and the files, registry keys and names that they touch. Stories are
//! plain text files in `stories`, so they can be read and extended without knowing the code.
//!
//! ```text
//! [document] person work=6 share=0.9      name, selectors and frequency
//! =explorer                               an already running process
//!   "C:\Program Files\A\a.exe" {{doc}}    a child process: its command line, as logged
//!     @file C:\Users\{{user}}\a.log       an action of the enclosing process
//!     ?0.2 *1-3 a.exe --type=helper       in one of five runs, one to three times
//! ```
//!
//! A `!` prefix before a command line sets the account or integrity level under which it runs.

use std::sync::OnceLock;

/// The schedule of a story.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum StorySchedule {
    /// This many times per working day of each user.
    Work(f64),
    /// This many times during office hours, for machines without their own user.
    Day(f64),
    /// This many times per day, whenever the machine is on.
    Any(f64),
    /// At this interval, in seconds.
    Every(f64),
    /// Daily at this hour.
    Daily(f64),
    Boot,
    /// When the user starts work.
    Logon,
    /// On all machines within an hour, on this fraction of working days.
    Wave(f64),
    /// Only as part of a campaign.
    Campaign,
}

/// A scripted host activity.
#[derive(Debug)]
pub(crate) struct Story {
    pub name: &'static str,
    /// Selectors for machines and users. All of them must match.
    pub selectors: Vec<&'static str>,
    pub schedule: StorySchedule,
    /// Fraction of matching machines or users that have this story.
    pub share: f64,
    /// Fraction of organizations that have this story.
    pub common: f64,
    pub lines: Vec<StoryLine>,
}

/// The kind of a story line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StepKind {
    /// Starts a program. The text is its command line.
    Start,
    /// Selects an already running process. The text is its name.
    Resident,
    /// Any other action, identified by its verb.
    Action(&'static str),
}

/// A story line and the lines nested under it.
#[derive(Clone, Debug)]
pub(crate) struct StoryLine {
    pub kind: StepKind,
    pub text: &'static str,
    /// Minimum and maximum number of repetitions.
    pub times: (u64, u64),
    pub chance: f64,
    /// The account or integrity level of a started program.
    pub level: Option<&'static str>,
    pub children: Vec<StoryLine>,
}

const FILES: [&str; 6] = [
    include_str!("stories/desk.stories"),
    include_str!("stories/windows.stories"),
    include_str!("stories/administrators.stories"),
    include_str!("stories/servers.stories"),
    include_str!("stories/linux.stories"),
    include_str!("stories/attacks.stories"),
];

pub(crate) fn all() -> &'static [Story] {
    static ALL: OnceLock<Vec<Story>> = OnceLock::new();
    // Invalid lines are skipped. A test checks that there are none.
    ALL.get_or_init(|| FILES.iter().flat_map(|text| parse(text, &mut Vec::new())).collect())
}

/// Parses stories, and appends invalid lines to `errors`.
pub(crate) fn parse(text: &'static str, errors: &mut Vec<String>) -> Vec<Story> {
    let mut stories: Vec<Story> = Vec::new();
    // The lines of the current story, each with its depth. One level is two spaces.
    let mut pending: Vec<(usize, StoryLine)> = Vec::new();
    for line in text.lines() {
        let body = line.trim();
        if body.is_empty() || body.starts_with("# ") {
            continue;
        }

        if let Some(head) = line.strip_prefix('[') {
            finish_story(&mut stories, &mut pending);
            match parse_header(head) {
                Some(story) => stories.push(story),
                None => errors.push(line.to_owned()),
            }
            continue;
        }

        match parse_line(body) {
            Some(parsed) => {
                let depth = (line.len() - line.trim_start().len()) / 2;
                if depth > pending.last().map_or(0, |(above, _)| above + 1) {
                    errors.push(format!("too deep: {line}"));
                }
                pending.push((depth, parsed));
            }
            None => errors.push(line.to_owned()),
        }
    }

    finish_story(&mut stories, &mut pending);
    stories
}

fn finish_story(stories: &mut [Story], pending: &mut Vec<(usize, StoryLine)>) {
    let mut lines = std::mem::take(pending).into_iter().peekable();
    if let Some(story) = stories.last_mut() {
        story.lines = nest(&mut lines, 0);
    }
}

/// Builds the tree of the lines at `depth` and below.
fn nest(
    lines: &mut std::iter::Peekable<std::vec::IntoIter<(usize, StoryLine)>>,
    depth: usize,
) -> Vec<StoryLine> {
    let mut all = Vec::new();
    while let Some((_, mut line)) = lines.next_if(|(indent, _)| *indent >= depth) {
        line.children = nest(lines, depth + 1);
        all.push(line);
    }
    all
}

/// Parses a header after its opening bracket: `document] person work=6 share=0.9`.
fn parse_header(text: &'static str) -> Option<Story> {
    let (name, rest) = text.split_once(']')?;
    let mut story = Story {
        name,
        selectors: Vec::new(),
        schedule: StorySchedule::Campaign,
        share: 1.0,
        common: 1.0,
        lines: Vec::new(),
    };

    for word in rest.split_whitespace() {
        let Some((key, value)) = word.split_once('=') else {
            match word {
                "boot" => story.schedule = StorySchedule::Boot,
                "logon" => story.schedule = StorySchedule::Logon,
                _ => story.selectors.push(word),
            }
            continue;
        };

        let number: f64 = value.parse().ok()?;
        match key {
            "work" => story.schedule = StorySchedule::Work(number),
            "day" => story.schedule = StorySchedule::Day(number),
            "any" => story.schedule = StorySchedule::Any(number),
            "minutes" => story.schedule = StorySchedule::Every(60.0 * number),
            "daily" => story.schedule = StorySchedule::Daily(number),
            "wave" => story.schedule = StorySchedule::Wave(number),
            "share" => story.share = number,
            "common" => story.common = number,
            _ => return None,
        }
    }
    Some(story)
}

/// Parses any prefixes and then the step: `?0.2 *1-3 !system a.exe`.
fn parse_line(mut text: &'static str) -> Option<StoryLine> {
    let mut times = (1, 1);
    let mut chance = 1.0;
    let mut level = None;

    loop {
        let (word, rest) = split_first_word(text);

        match word.split_at_checked(1)? {
            ("*", range) => {
                let (low, high) = range.split_once('-').unwrap_or((range, range));
                times = (low.parse().ok()?, high.parse().ok()?);
            }
            ("?", share) => chance = share.parse().ok()?,
            ("!", under) => level = Some(under),
            (first, verb) => {
                let (kind, text) = match first {
                    "@" => (StepKind::Action(verb), rest),
                    "=" => (StepKind::Resident, &text[1..]),
                    _ => (StepKind::Start, text),
                };
                return Some(StoryLine { kind, text, times, chance, level, children: Vec::new() });
            }
        }
        text = rest;
    }
}

/// Splits `text` at the first space outside a placeholder, since one in a prefix may have spaces.
fn split_first_word(text: &str) -> (&str, &str) {
    let is_outside =
        |&at: &usize| text[..at].matches("{{").count() == text[..at].matches("}}").count();
    let spaces = text.match_indices(' ').map(|(at, _)| at);
    let end = spaces.take(16).find(is_outside).unwrap_or(text.len());
    (&text[..end], text[end..].trim_start())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_builtin_stories_parse() {
        let mut errors = Vec::new();
        let stories: Vec<Story> = FILES.iter().flat_map(|text| parse(text, &mut errors)).collect();
        assert!(errors.is_empty(), "{errors:#?}");
        assert!(stories.len() > 50);
        for story in stories {
            assert!(!story.lines.is_empty() && !story.selectors.is_empty(), "{}", story.name);
        }
    }

    #[test]
    fn parses_nesting_and_prefixes() {
        let text = "[a] desk work=2 share=0.5\n=explorer\n  ?0.5 *2-3 !high cmd.exe /c dir\n    \
                    @file x\n@wait 3\n";
        let mut errors = Vec::new();
        let story = parse(text, &mut errors).remove(0);
        assert_eq!(
            (story.schedule, story.share, story.selectors),
            (StorySchedule::Work(2.0), 0.5, vec!["desk"])
        );
        assert_eq!(story.lines.len(), 2);
        let start = &story.lines[0].children[0];
        assert_eq!((start.kind, start.text), (StepKind::Start, "cmd.exe /c dir"));
        assert_eq!((start.times, start.level), ((2, 3), Some("high")));
        assert_eq!(start.children[0].kind, StepKind::Action("file"));
    }
}
