//! Text layout for the summary: wrapping, columns and color.

use super::TerminalStyle;
use domain::Severity;

/// Indent of an incident's text: the longest severity name plus two spaces.
const INDENT: usize = 15;

/// Width of the label of an incident's field.
const LABEL_WIDTH: usize = 10;

/// Indent of a story, whose commands need nearly the whole width.
const STORY_INDENT: &str = "  ";

const NOTE_WIDTH: usize = 8;

/// Parameters of SGR escape sequences.
const BOLD: &str = "1";
const DIM: &str = "2";
const BOLD_WHITE_ON_RED: &str = "1;97;41";
const BOLD_RED: &str = "1;31";
const YELLOW: &str = "33";
const CYAN: &str = "36";

/// A buffer that builds the summary line by line.
pub(super) struct TextPage {
    out: String,
    colour: bool,
    width: usize,
}

impl TextPage {
    pub(super) fn new(style: &TerminalStyle) -> Self {
        Self { out: String::new(), colour: style.colour, width: style.width.max(40) }
    }

    /// Returns an empty page of the same style.
    pub(super) const fn fresh(&self) -> Self {
        Self { out: String::new(), colour: self.colour, width: self.width }
    }

    pub(super) fn rows(&self) -> usize {
        self.out.lines().count()
    }

    pub(super) fn append(&mut self, other: &Self) {
        self.out.push_str(&other.out);
    }

    pub(super) fn finish(self) -> String {
        self.out
    }

    pub(super) fn blank(&mut self) {
        if !self.out.is_empty() && !self.out.ends_with("\n\n") {
            self.out.push('\n');
        }
    }

    /// Wraps `text` in an SGR escape sequence if color is enabled. An empty `code` means no style.
    fn paint(&self, code: &str, text: &str) -> String {
        if self.colour && !code.is_empty() {
            format!("\x1b[{code}m{text}\x1b[0m")
        } else {
            text.to_owned()
        }
    }

    /// Writes `first`, which is already styled and padded to `indent` columns, followed by the
    /// wrapped `text`.
    fn write_wrapped(&mut self, first: &str, indent: usize, text: &str, code: &str) {
        for (index, line) in wrap(text, self.width.saturating_sub(indent)).iter().enumerate() {
            if index == 0 {
                self.out.push_str(first);
            } else {
                self.out.extend(std::iter::repeat_n(' ', indent));
            }
            let painted = self.paint(code, line);
            self.out.push_str(&painted);
            self.out.push('\n');
        }
    }

    pub(super) fn heading(&mut self, text: &str) {
        self.write_wrapped("", 0, text, BOLD);
    }

    pub(super) fn plain(&mut self, text: &str) {
        self.write_wrapped("", 0, text, DIM);
    }

    /// Writes the first line of an incident.
    pub(super) fn severity(&mut self, severity: Severity, title: &str) {
        let code = match severity {
            Severity::Critical => BOLD_WHITE_ON_RED,
            Severity::High => BOLD_RED,
            Severity::Medium => YELLOW,
            Severity::Low => CYAN,
            Severity::Informational => DIM,
        };

        let name = severity.name().to_uppercase();
        let pad = " ".repeat(INDENT - name.len());
        let first = format!("{}{pad}", self.paint(code, &name));
        self.write_wrapped(&first, INDENT, title, BOLD);
    }

    /// Writes a labelled line of an incident. A long label extends to the left.
    pub(super) fn field(&mut self, name: &str, text: &str) {
        let label = format!("{:<LABEL_WIDTH$}", format!("{name} "));
        let indent = " ".repeat((INDENT + LABEL_WIDTH).saturating_sub(label.len()));
        let first = indent + &self.paint(DIM, &label);
        self.write_wrapped(&first, INDENT + LABEL_WIDTH, text, "");
    }

    /// Writes the heading of a part of a story.
    pub(super) fn subheading(&mut self, text: &str) {
        self.write_wrapped(STORY_INDENT, STORY_INDENT.len(), text, BOLD);
    }

    /// Writes a remark between the steps of a story.
    pub(super) fn aside(&mut self, text: &str) {
        self.write_wrapped(STORY_INDENT, STORY_INDENT.len(), text, DIM);
    }

    /// Writes a step of a story. Its remark follows in brackets, on the same line if it fits.
    pub(super) fn step(&mut self, time: &str, depth: usize, text: &str, remark: &str) {
        let branch = depth.checked_sub(1).map_or(String::new(), |above| "  ".repeat(above) + "└ ");
        let first = format!("{STORY_INDENT}{time}  {branch}");
        let indent = first.chars().count();
        self.write_wrapped(&self.paint(DIM, &first), indent, text, "");
        if remark.is_empty() {
            return;
        }

        let remark = format!("[{remark}]");
        let room = self.width.saturating_sub(indent);
        let used = wrap(text, room).last().map_or(0, |line| line.chars().count());
        if used + 2 + remark.chars().count() <= room {
            self.out.pop();
            self.write_wrapped("  ", indent, &remark, CYAN);
        } else {
            self.write_wrapped(&" ".repeat(indent), indent, &remark, CYAN);
        }
    }

    /// Writes a labelled line in the section after the incidents.
    pub(super) fn note(&mut self, name: &str, text: &str) {
        let first = self.paint(DIM, &format!("{name:<NOTE_WIDTH$}"));
        self.write_wrapped(&first, NOTE_WIDTH, text, "");
    }

    /// Like [`Self::note`], but on one line, so that the command can be copied.
    pub(super) fn command(&mut self, name: &str, command: &str) {
        let label = self.paint(DIM, &format!("{name:<NOTE_WIDTH$}"));
        self.out += &format!("{label}{command}\n");
    }
}

/// Wraps `text` to lines of at most `width` characters. A longer word, such as a path or an ID,
/// gets its own unbroken line so that it can be copied.
pub(crate) fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    let mut used = 0;
    for word in text.split(' ') {
        let len = word.chars().count();
        if used > 0 && used + 1 + len > width {
            lines.push(String::new());
            used = 0;
        }

        let line = lines.len() - 1;
        if used > 0 {
            lines[line].push(' ');
            used += 1;
        }
        lines[line].push_str(word);
        used += len;
    }
    lines
}

/// Shortens `text` to at most `max` characters, and marks the cut with an ellipsis.
///
/// The cut falls between words, unless that would waste over a quarter of the room: the start of
/// a long path or an encoded command is still evidence.
pub(super) fn shorten(text: &str, max: usize) -> String {
    let truncated = formatting::truncate(text, max);
    if truncated == text {
        return truncated;
    }

    match truncated.rsplit_once(' ') {
        Some((words, fragment)) if fragment.chars().count() <= max / 4 => format!("{words} …"),
        _ => truncated,
    }
}

#[cfg(test)]
mod tests {
    use super::{TextPage, shorten, wrap};

    #[test]
    fn long_label_stays_apart_from_its_aligned_text() {
        let mut page = TextPage { out: String::new(), colour: false, width: 80 };
        page.field("victim", "web1");
        page.field("compromised", "ann");
        let expected = ["               victim    web1", "             compromised ann"];
        assert_eq!(Vec::from_iter(page.finish().lines()), expected);
    }

    #[test]
    fn lines_break_between_words_only() {
        assert_eq!(wrap("one two three", 8), ["one two", "three"]);
        assert_eq!(wrap("a averyverylongword b", 6), ["a", "averyverylongword", "b"]);
        assert_eq!(wrap("", 6), [""]);
    }

    #[test]
    fn long_text_is_cut_between_words_and_marked() {
        assert_eq!(shorten("MemberName Zoë, TargetUserName", 20), "MemberName Zoë, …");
        assert_eq!(shorten("sh -c 0123456789abcdef", 20), "sh -c 0123456789abc…");
        assert_eq!(shorten("logon success as ann", 20), "logon success as ann");
    }
}
