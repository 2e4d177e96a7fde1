//! Builds masquerades from the clean commands of the public data set, without using its labels. Ten
//! of the 35 accounts are withheld from the model and act as impostors in the others' later blocks.

use super::*;
use crate::evaluation::metrics::RankingMetrics;
use domain::entropy::Rng;

const SEEDS: u64 = 12;
const TRAINING_BLOCKS: usize = 25;

type Blocks = Vec<Vec<String>>;

/// Loads the 50 clean blocks of each account.
#[expect(clippy::disallowed_methods, reason = "a public set is read by its test")]
fn recorded() -> Vec<Blocks> {
    let dir = testkit::data("masquerade/commands");
    let read = |n| std::fs::read_to_string(dir.join(format!("user{n}.txt"))).ok();
    let blocks = |text: String| {
        let commands: Vec<String> = text.lines().take(5_000).map(Into::into).collect();
        commands.chunks(100).map(<[_]>::to_vec).collect()
    };
    let all: Vec<Blocks> = (0..40).filter_map(read).map(blocks).collect();
    assert_eq!(all.len(), 35, "the data set is incomplete");
    all
}

/// Inserts a run of impostor blocks into each account, where `run[i]` is the number of impostor
/// commands in block `i` and the rest are the owner's. Returns the scores, the ground truth and the
/// owner accounts.
fn masquerades(all: &[Blocks], run: &[usize], seed: u64) -> (ScoredUnits, Vec<bool>, Vec<usize>) {
    let mut rng = Rng::new(seed);
    let mut impostors: Vec<usize> = (0..all.len()).collect();
    rng.shuffle(&mut impostors);
    let owners = impostors.split_off(10);
    let (mut accounts, mut truth) = (Vec::new(), Vec::new());
    for (n, mut blocks) in owners.iter().map(|&n| all[n].clone()).enumerate() {
        let at = TRAINING_BLOCKS + rng.below(blocks.len() - TRAINING_BLOCKS);
        let impostor = &all[*rng.pick(&impostors).unwrap()][rng.below(50 - run.len())..];
        let typed =
            run.iter().enumerate().map(|(i, &k)| [&impostor[i][..k], &blocks[i][k..]].concat());
        let typed: Blocks = typed.collect();
        blocks.splice(at..at, typed);
        let test_blocks: BTreeSet<usize> = (TRAINING_BLOCKS..blocks.len()).collect();
        truth.extend(test_blocks.iter().map(|b| (at..at + run.len()).contains(b)));
        accounts.push(AccountCommands {
            name: format!("u{n}"),
            blocks,
            clean: TRAINING_BLOCKS,
            test_blocks,
        });
    }
    (evaluate(&accounts, &Budget::Percent(1.0), seed).unwrap(), truth, owners)
}

fn mean(all: &[f64]) -> f64 {
    all.iter().sum::<f64>() / all.len() as f64
}

fn worst_four(mut all: Vec<f64>) -> f64 {
    all.sort_by(f64::total_cmp);
    mean(&all[..4])
}

#[test]
#[ignore = "needs public data"]
fn impostors_are_detected_in_most_variable_accounts() {
    let all = recorded();
    let mut means = [0.0; 4];
    let mut by_account = vec![Vec::new(); all.len()];
    for seed in 0..SEEDS {
        let (result, truth, owners) = masquerades(&all, &[100; 3], seed);
        let auc = |(scores, truth): (&[f32], &[bool])| {
            RankingMetrics::from_scores(scores, truth).unwrap().auc
        };
        let each: Vec<f64> = result.scores.chunks(28).zip(truth.chunks(28)).map(auc).collect();
        owners.iter().zip(&each).for_each(|(&n, &auc)| by_account[n].push(auc));
        let rate = |side| {
            let rows = result.verdicts.iter().zip(&truth).filter(|r| *r.1 == side);
            rows.clone().filter(|r| *r.0).count() as f64 / rows.count() as f64
        };
        let measures = [auc((&result.scores, &truth)), worst_four(each), rate(false), rate(true)];
        means.iter_mut().zip(measures).for_each(|(mean, x)| *mean += x / SEEDS as f64);
    }
    let worst = worst_four(by_account.iter().map(|aucs| mean(aucs)).collect());
    println!("AUC, AUC of each seed's worst four accounts, FPR, TPR: {means:.4?}");
    println!("AUC of the four accounts that are worst over all seeds: {worst:.4}");
    assert!(means[0] >= 0.97 && means[1] >= 0.88 && means[2] <= 0.02, "{means:?}");
}

#[test]
#[ignore = "needs public data"]
fn persistent_and_gradual_impostors_are_detected() {
    let all = recorded();
    for (name, run) in [("stays", &[100; 20][..]), ("creeps in", &[20, 40, 60, 80, 100])] {
        let (mut found, mut runs) = ([0; 3], 0);
        for seed in 0..SEEDS {
            let (result, truth, _) = masquerades(&all, run, seed);
            let theirs: Vec<bool> =
                result.verdicts.iter().zip(truth).filter(|r| r.1).map(|r| *r.0).collect();
            for one in theirs.chunks(run.len()) {
                let hits = [one[0], one[run.len() - 1], one.contains(&true)];
                found.iter_mut().zip(hits).for_each(|(n, hit)| *n += u32::from(hit));
                runs += 1;
            }
        }
        println!("{name}: found in the first block, the last, any: {found:?} of {runs}");
        assert!(found[2] * 3 > runs, "{name}");
    }
}
