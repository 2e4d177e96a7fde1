//! `watchfire console`: a live terminal UI for a cluster.

mod app;
mod draw;
mod live;
mod rows;
mod seen;
mod tape;

use anyhow::{Result, bail};
use app::{App, Wish};
use clap::Args;
use live::Live;
use ratatui::crossterm::event::{self, Event, KeyEventKind};
use ratatui::{DefaultTerminal, restore, try_init};
use std::io::IsTerminal as _;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};
use tape::{Recorder, Tape};

/// Interval at which the UI polls for key presses and updates.
const TURN: Duration = Duration::from_millis(50);

const AFTER: &str = "\
Keys:
  1 to 6, Tab    overview, threats, actors, cluster, models, audit log
  j k, arrows    move; PageUp, PageDown, g and G move further
  Enter, Esc     open an incident with its reasons, and leave it
  /              show only lines with a text
  a t f c u      on an incident: work on it, true positive, false positive, close, take back
  z              hold what is shown
  ?  q           all keys; leave

Examples:
  watchfire console
  watchfire console --record night.jsonl     keep all that was shown
  watchfire console --replay night.jsonl     look back: arrows go through time, space plays";

#[derive(Args)]
#[command(after_help = AFTER)]
pub struct Arguments {
    /// Operator configuration with node addresses and a certificate
    #[arg(long, value_name = "FILE", default_value = "watchfire-cluster/operator.toml")]
    cluster: PathBuf,
    /// Refresh interval in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 1)]
    #[arg(value_parser = clap::value_parser!(u64).range(1..=3_600))]
    every: u64,
    /// Record all snapshots to this file
    #[arg(long, value_name = "FILE", conflicts_with = "replay")]
    record: Option<PathBuf>,
    /// Replay a recording
    #[arg(long, value_name = "FILE")]
    replay: Option<PathBuf>,
}

/// The source of the snapshots.
enum Source {
    Live(Box<Live>, Option<Recorder>),
    Tape(Tape),
}

pub fn run(it: &Arguments) -> Result<ExitCode> {
    if !std::io::stdout().is_terminal() {
        bail!(
            "this needs a terminal; `watchfire cluster status` and `watchfire threats incidents` \
             print the same"
        );
    }
    let mut source = match &it.replay {
        Some(path) => Source::Tape(Tape::read(path)?),
        None => {
            let recorder = it.record.as_deref().map(Recorder::create).transpose()?;
            let every = Duration::from_secs(it.every);
            Source::Live(Box::new(Live::start(&it.cluster, every)?), recorder)
        }
    };
    let mut terminal = try_init()?;
    let done = show(&mut terminal, &mut source);
    restore();
    done?;
    Ok(ExitCode::SUCCESS)
}

fn show(terminal: &mut DefaultTerminal, source: &mut Source) -> Result<()> {
    let mut app = App::new(matches!(source, Source::Tape(_)));
    let mut drawn = None::<Instant>;
    loop {
        let news = match source {
            Source::Live(live, recorder) => {
                let mut news = false;
                while let Some(seen) = live.seen() {
                    recorder.as_mut().map_or(Ok(()), |recorder| recorder.keep(&seen))?;
                    app.take(seen);
                    news = true;
                }
                while let Some(told) = live.told() {
                    app.hear(told);
                    news = true;
                }
                news
            }
            Source::Tape(tape) => tape.next().map(|seen| app.take(seen.clone())).is_some(),
        };
        // Redraw every second even without updates, so that the displayed age advances.
        if news || drawn.is_none_or(|drawn| drawn.elapsed() > Duration::from_secs(1)) {
            terminal.draw(|frame| draw::draw(frame, &mut app))?;
            drawn = Some(Instant::now());
        }
        if !event::poll(TURN)? {
            continue;
        }
        drawn = None;
        let Event::Key(key) = event::read()? else { continue };
        if key.kind == KeyEventKind::Release {
            continue;
        }
        match (app.key(key), &mut *source) {
            (Some(Wish::Quit), _) => return Ok(()),
            (Some(Wish::Ask(asked)), Source::Live(live, _)) => live.ask(asked),
            (Some(Wish::Time(step)), Source::Tape(tape)) => tape.go(step),
            _ => {}
        }
    }
}
