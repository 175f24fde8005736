//! Compares what a case decides with shortcuts and in the plain mode.

use std::collections::{BTreeMap, HashMap};
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

use celgate_policy::{Engine, Outcome, Plan, Scratch};
use celgate_testkit::report;

use crate::case::{Case, Input};

/// The most plans whose records are kept.
const MAX_KEPT_RECORDS: usize = 2_000;

/// A request whose reports differ.
#[derive(Debug)]
pub struct Difference {
    case: String,
    input: String,
    setting: String,
    with_shortcuts: Vec<String>,
    plain: Vec<String>,
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Difference { case, input, setting, with_shortcuts, plain } = self;
        write!(f, "a shortcut changes the answer {setting}\n  policy     {case}\n  input      {input}\n")?;
        write!(f, "  shortcuts  {with_shortcuts:?}\n  plain      {plain:?}")
    }
}

/// How many pairs of reports were compared.
#[derive(Debug, Default, Clone, Copy)]
pub struct Counts {
    /// All pairs.
    pub reports: u64,
    /// Those that are empty: the request is allowed.
    pub allowed: u64,
    /// Those that are not empty under a lowered cost limit.
    pub limited: u64,
}

/// Compares cases over the same inputs.
pub struct Comparison<'i> {
    inputs: &'i [Input],
    /// The records of all inputs, by the description of the plan that they are written for.
    records: HashMap<String, Rc<[Vec<u8>]>>,
    /// For the plan with shortcuts, and for the plain one.
    scratches: [Scratch; 2],
    /// Lowers the cost limits of all plans.
    max_cost: Option<u64>,
    /// What has been compared so far.
    pub counts: Counts,
}

/// The plan with shortcuts and the plain one, each with its records.
struct Plans {
    plans: [Plan; 2],
    records: [Rc<[Vec<u8>]>; 2],
}

impl<'i> Comparison<'i> {
    /// A comparison over these inputs.
    pub fn new(inputs: &'i [Input]) -> Comparison<'i> {
        let scratches = Default::default();
        Comparison { inputs, records: HashMap::new(), scratches, max_cost: None, counts: Counts::default() }
    }

    /// The same comparison, but no cost limit is above `max_cost`. This bounds its time.
    #[must_use]
    pub fn with_max_cost(self, max_cost: u64) -> Comparison<'i> {
        Comparison { max_cost: Some(max_cost), ..self }
    }

    /// Compares the reports under the highest cost limits.
    pub fn reports(&mut self, case: &Case) -> Result<(), Box<Difference>> {
        let plans = self.plans(&Arc::new(case.engine()), false);
        (0..self.inputs.len()).try_for_each(|input| self.compare(case, &plans, input, &"under the highest cost limits"))
    }

    /// Compares the costs. Then compares the reports of each input under a cost limit that it just exceeds, so that a
    /// cost bound fails if it is too low by one.
    pub fn costs(&mut self, case: &Case) -> Result<(), Box<Difference>> {
        let engine = Arc::new(case.engine());
        let traces = self.plans(&engine, true);
        let mut inputs_by_limit: BTreeMap<u32, Vec<usize>> = BTreeMap::new();
        for input in 0..self.inputs.len() {
            self.compare(case, &traces, input, &"in a trace")?;
            let costs = report::costs(self.scratches[1].output()).into_iter().flatten();
            for limit in costs.filter_map(|cost| cost.checked_sub(1)) {
                let inputs = inputs_by_limit.entry(limit).or_default();
                if inputs.last() != Some(&input) {
                    inputs.push(input);
                }
            }
        }
        let mut plans = self.plans(&engine, false);
        for (limit, inputs) in inputs_by_limit {
            let limit = u64::from(limit).min(self.max_cost.unwrap_or(u64::MAX));
            plans.plans = plans.plans.map(|plan| plan.with_cost_limit(limit));
            for input in inputs {
                self.compare(case, &plans, input, &format_args!("under the cost limit {limit}"))?;
                self.counts.limited += u64::from(!self.scratches[1].output().is_empty());
            }
        }
        Ok(())
    }

    fn plans(&mut self, engine: &Arc<Engine>, trace: bool) -> Plans {
        let plans = [false, true].map(|plain| {
            let kind = r#""resource": {"version": "v1", "resource": "pods"}, "kind": {"version": "v1", "kind": "Pod"}"#;
            let options = format!(r#""plain": {plain}, "trace": {trace}, "costs": {trace}"#);
            let key = format!(r#"{{"operation": "CREATE", "namespaced": true, {kind}, {options}}}"#);
            let plan = Plan::new(Arc::clone(engine), key.as_bytes()).unwrap();
            match self.max_cost {
                Some(max_cost) => plan.with_cost_limit(max_cost),
                None => plan,
            }
        });
        if self.records.len() > MAX_KEPT_RECORDS {
            self.records.clear();
        }
        let records = plans.each_ref().map(|plan| {
            Rc::clone(self.records.entry(plan.info_json()).or_insert_with_key(|info| {
                let info = serde_json::from_str(info).unwrap();
                self.inputs.iter().map(|input| input.request.encode_for(&info)).collect()
            }))
        });
        Plans { plans, records }
    }

    fn compare(
        &mut self,
        case: &Case,
        plans: &Plans,
        input: usize,
        setting: &dyn fmt::Display,
    ) -> Result<(), Box<Difference>> {
        let params = [Some(&self.inputs[input].params)];
        for ((plan, records), scratch) in plans.plans.iter().zip(&plans.records).zip(&mut self.scratches) {
            let mut outcome = Outcome::Yield;
            while outcome == Outcome::Yield {
                outcome = plan.evaluate(scratch, &records[input], &params, &[]).unwrap();
            }
            assert_eq!(outcome, Outcome::Done, "{} asks a question", case.text);
        }
        let [with_shortcuts, plain] = self.scratches.each_ref().map(Scratch::output);
        self.counts.reports += 1;
        self.counts.allowed += u64::from(plain.is_empty());
        if with_shortcuts == plain {
            return Ok(());
        }
        Err(Box::new(Difference {
            case: case.text.clone(),
            input: self.inputs[input].text.clone(),
            setting: setting.to_string(),
            with_shortcuts: report::complete_lines(with_shortcuts),
            plain: report::complete_lines(plain),
        }))
    }
}
