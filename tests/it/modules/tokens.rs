//! A minimal Rust lexer: enough to find the paths in production code.

const CFG_TEST: [&str; 7] = ["#", "[", "cfg", "(", "test", ")", "]"];

/// Keywords that show that an attribute is on an item, which a comma does not end.
const ITEM_KEYWORDS: [&str; 8] =
    ["fn", "impl", "struct", "enum", "trait", "type", "const", "static"];

/// Returns the tokens of `text`, without comments and without code under `#[cfg(test)]`.
pub fn production_tokens(text: &str) -> Vec<&str> {
    let all = tokenize(text);
    let (mut rest, mut tokens) = (&all[..], Vec::new());
    while let [first, tail @ ..] = rest {
        rest = if let Some(item) = rest.strip_prefix(&CFG_TEST) {
            &item[item_length(item)..]
        } else {
            tokens.push(*first);
            tail
        };
    }
    tokens
}

/// Returns the number of tokens in the leading item, statement or field.
fn item_length(tokens: &[&str]) -> usize {
    let (mut depth, mut is_item) = (0, false);
    for (at, token) in tokens.iter().enumerate() {
        is_item |= ITEM_KEYWORDS.contains(token);
        match (*token, depth) {
            (")" | "]" | "}", 0) => return at,
            (";", 0) | ("}", 1) => return at + 1,
            (",", 0) if !is_item => return at + 1,
            ("(" | "[" | "{", _) => depth += 1,
            (")" | "]" | "}", _) => depth -= 1,
            _ => {}
        }
    }
    tokens.len()
}

fn tokenize(mut text: &str) -> Vec<&str> {
    let mut tokens = Vec::new();
    loop {
        text = text.trim_start();
        if text.is_empty() {
            return tokens;
        }
        let (token, rest) = text.split_at(token_length(text));
        if !token.starts_with("//") && !token.starts_with("/*") {
            tokens.push(token);
        }
        text = rest;
    }
}

/// Returns the length in bytes of the leading comment, literal, word or punctuation.
fn token_length(text: &str) -> usize {
    let past = |from: usize, end: &str| {
        text[from..].find(end).map_or(text.len(), |at| from + at + end.len())
    };
    let word = text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(text.len());
    let hashes = text[word..].bytes().take_while(|byte| *byte == b'#').count();
    if ["r", "br", "cr"].contains(&&text[..word]) && text[word + hashes..].starts_with('"') {
        return past(word + hashes + 1, &format!("\"{}", "#".repeat(hashes)));
    }
    match text.as_bytes() {
        [b'/', b'/', ..] => past(2, "\n"),
        [b'/', b'*', ..] => past(2, "*/"),
        [b':', b':', ..] => 2,
        [b'\'', b'\\', ..] => past(3, "'"),
        [b'\'', ..] if text.chars().nth(2) == Some('\'') => past(1, "'"),
        [b'"', ..] => {
            let mut at = 1;
            while text.as_bytes()[at] != b'"' {
                at += if text.as_bytes()[at] == b'\\' { 2 } else { 1 };
            }
            at + 1
        }
        _ => word.max(text.chars().next().map_or(0, char::len_utf8)),
    }
}

/// A path in code, or one leaf of a use tree.
pub struct UsePath<'a> {
    pub segments: Vec<&'a str>,
    /// The name that an import of the path binds.
    pub name: &'a str,
}

/// Consumes a path or a use tree from `tokens`, and returns its full paths.
pub fn read_paths<'a>(tokens: &mut &[&'a str]) -> Vec<UsePath<'a>> {
    let (first, rest) = tokens.split_first().unwrap();
    *tokens = rest;
    match (*first, rest) {
        ("{", _) => {
            let mut paths = Vec::new();
            while tokens[0] != "}" {
                paths.extend(read_paths(tokens));
                *tokens = tokens.strip_prefix(&[","]).unwrap_or(tokens);
            }
            *tokens = &tokens[1..];
            paths
        }
        // A leading `::` stays as a segment, so that the path matches no local module.
        (segment @ "::", tail) | (segment, ["::", tail @ ..]) => {
            *tokens = tail;
            let mut paths = read_paths(tokens);
            for path in &mut paths {
                path.segments.insert(0, segment);
                if path.name == "self" {
                    path.name = segment;
                }
            }
            paths
        }
        (segment, ["as", name, tail @ ..]) => {
            *tokens = tail;
            vec![UsePath { segments: vec![segment], name }]
        }
        (name, _) => vec![UsePath { segments: vec![name], name }],
    }
}
