//! Extracts the request line, the status and a few headers of HTTP/1.
//!
//! Attacks often violate the grammar, so nothing beyond the method is validated.

use crate::output::Line;

#[rustfmt::skip]
const METHODS: [&str; 10] = [
    "GET ", "POST ", "HEAD ", "PUT ", "DELETE ", "OPTIONS ", "PATCH ", "CONNECT ", "TRACE ",
    "PROPFIND ",
];

pub(super) fn is_request(data: &[u8]) -> bool {
    METHODS.iter().any(|method| data.starts_with(method.as_bytes()))
}

/// Returns whether `data` starts a response other than `100 Continue`.
pub(super) fn is_final_response(data: &[u8]) -> bool {
    // In `HTTP/1.1 200 OK`, the status code is at 9..12.
    data.starts_with(b"HTTP/1.") && data.get(9..12) != Some(b"100")
}

/// Adds the fields of an `http` record. `response` may be empty.
/// `line` is the record being built for a captured connection, with the field names of Zeek.
pub(super) fn write(request: &[u8], response: &[u8], line: &mut Line) {
    // Like Zeek, recognize a Windows program by its content, whatever the headers claim.
    let body =
        response.windows(4).position(|bytes| bytes == b"\r\n\r\n").map(|end| &response[end + 4..]);
    let is_program = body.is_some_and(|body| body.starts_with(b"MZ"));
    line.set_some("resp_mime_types", is_program.then_some("application/x-dosexec"));

    let request = String::from_utf8_lossy(request);
    let response = String::from_utf8_lossy(response);

    if let Some(request_line) = request.lines().next()
        && let Some((method, rest)) = request_line.split_once(' ')
    {
        let uri = rest.rsplit_once(" HTTP/").map_or(rest, |(uri, _version)| uri);
        line.set("method", method).set("uri", uri);
    }

    let host = header(&request, "host").map(|host| match host.rsplit_once(':') {
        Some((name, port)) if port.parse::<u16>().is_ok() => name,
        _ => host,
    });
    line.set_some("host", host).set_some("referrer", header(&request, "referer"));
    line.set_some("user_agent", header(&request, "user-agent"));

    let length = |message: &str| header(message, "content-length")?.parse::<u32>().ok();
    line.set("request_body_len", length(&request).unwrap_or(0));
    line.set_some("response_body_len", length(&response));
    line.set_some("status_code", response.get(9..12).and_then(|code| code.parse::<u16>().ok()));
}

fn header<'a>(message: &'a str, name: &str) -> Option<&'a str> {
    let lines = message.lines().skip(1).take_while(|line| !line.is_empty());
    let mut headers = lines.filter_map(|line| line.split_once(':'));
    headers.find(|(found, _)| found.eq_ignore_ascii_case(name)).map(|(_, value)| value.trim())
}
