//! The large enumeration: `make test-shortcuts`.

use std::num::NonZero;
use std::process::ExitCode;
use std::time::Instant;

use celgate_policy::Version;
use celgate_shortcuts::enumeration::{Coverage, Enumeration};
use celgate_shortcuts::grammar::GRAMMARS;
use clap::Parser;

/// Decide all policies of small grammars for all their inputs, with the core's shortcuts and in the plain mode.
///
/// The exit status is 1 if an answer differs. The smallest such policy of each grammar is printed.
#[derive(Parser)]
#[command(name = "celgate-shortcuts")]
struct Options {
    /// The greatest size of policies. Each step takes about ten times as long
    #[arg(long, default_value_t = 5)]
    size: u32,
    /// The grammars to enumerate [default: all]
    #[arg(long, value_delimiter = ',', value_parser = GRAMMARS.map(|(name, _)| name))]
    grammar: Vec<String>,
    /// The minor versions of Kubernetes
    #[arg(long, value_delimiter = ',', default_value = "36,37,38", value_parser = version)]
    minor: Vec<(u32, Version)>,
    /// The number of threads [default: one for each core]
    #[arg(long)]
    threads: Option<NonZero<u64>>,
    /// Only count the policies and inputs
    #[arg(long)]
    count: bool,
}

fn version(minor: &str) -> Result<(u32, Version), String> {
    let minor = minor.parse().map_err(|_| "expected a number such as 37")?;
    Ok((minor, Version::of_server(Some(minor))?))
}

fn main() -> ExitCode {
    let options = Options::parse();
    let cores = std::thread::available_parallelism().ok().and_then(|cores| cores.try_into().ok());
    let threads = options.threads.or(cores).unwrap_or(NonZero::<u64>::MIN);
    let (start, mut total, mut status) = (Instant::now(), Coverage::default(), ExitCode::SUCCESS);
    let is_selected = |name| options.grammar.is_empty() || options.grammar.iter().any(|selected| selected == name);
    for (name, grammar) in GRAMMARS.into_iter().filter(|(name, _)| is_selected(*name)) {
        for &(minor, version) in &options.minor {
            let enumeration = Enumeration::new(grammar, version);
            for size in 0..=options.size {
                let (policies, inputs) = (enumeration.count(size), enumeration.inputs());
                let seconds = start.elapsed().as_secs();
                println!("{seconds:5} s  {name}, 1.{minor}, size {size}: {policies} policies, {inputs} inputs");
                match (!options.count).then(|| enumeration.compare(size, threads)) {
                    None => {}
                    Some(Ok(coverage)) => total += coverage,
                    Some(Err(difference)) => {
                        println!("{:5} s  {difference}", start.elapsed().as_secs());
                        status = ExitCode::FAILURE;
                        break;
                    }
                }
            }
        }
    }
    let Coverage { policies, compiled, counts } = total;
    println!("{:5} s  {policies} policies, of which {compiled} compile", start.elapsed().as_secs());
    println!(
        "         {} equal reports: {} allow, {} at a lowered limit",
        counts.reports, counts.allowed, counts.limited
    );
    status
}
