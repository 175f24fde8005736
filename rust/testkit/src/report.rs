//! Decodes reports (docs/reference/abi.md) into lines that tests can compare.

/// Returns each entry of a report as a line, such as `decision 0/1 expression 0 deny denied Invalid: text`.
pub fn lines(report: &[u8]) -> Vec<String> {
    decode(report, false).0
}

/// As [`lines`], with the fields that those leave out. Reports are equal if these lines are.
pub fn complete_lines(report: &[u8]) -> Vec<String> {
    decode(report, true).0
}

/// Returns the costs of each evaluation of a trace: of its most expensive expression, of its match conditions, and of all
/// other expressions.
pub fn costs(trace: &[u8]) -> Vec<[u32; 3]> {
    decode(trace, false).1
}

fn decode(report: &[u8], complete: bool) -> (Vec<String>, Vec<[u32; 3]>) {
    let mut reader = Reader(report);
    let (mut lines, mut costs) = (Vec::new(), Vec::new());
    while !reader.0.is_empty() {
        let kind = reader.number();
        let (hook, binding) = (reader.number(), reader.number());
        let at = if binding == u32::MAX { format!("{hook}/-") } else { format!("{hook}/{binding}") };
        lines.push(match kind {
            1 => {
                let (expression, action, evaluation) = (reader.number(), reader.number(), reader.number());
                let (reason, message) = (reader.text(), reader.text());
                let action = ["admit", "deny"][action as usize];
                let evaluation = ["", "error", "denied"][evaluation as usize];
                format!("decision {at} expression {expression} {action} {evaluation} {reason}: {message}")
            }
            2 => format!("annotation {at} {}={}", reader.text(), reader.text()),
            3 => format!("annotation {at} {} failed: {}", reader.text(), reader.text()),
            4 => format!("configuration {at}: {}", reader.text()),
            5 => {
                let outcome = ["excluded", "failed", "failed and ignored"][reader.number() as usize];
                format!("conditions {at} {outcome}, {} errors, observed {}", reader.number(), reader.number())
            }
            6 => format!("namespace {at}"),
            7 => format!("call {at} match {}", reader.number()),
            8 => format!("not converted {at} match {}", reader.number()),
            9 => {
                let [matched, mutation, result, plain] = std::array::from_fn(|_| reader.number());
                let at = if complete { format!("{at} match {matched} plain {plain}") } else { at };
                let (namespace, name, text) = (reader.text(), reader.text(), reader.text());
                let patch = ["fallback: ", "", "failed: "][result as usize].to_owned() + text;
                format!("mutation {at} number {mutation} param {namespace}/{name}: {patch}")
            }
            10 => {
                let (matched, condition) = (reader.number(), reader.number());
                let at = if complete { format!("{at} match {matched}") } else { at };
                let excluded =
                    if condition == u32::MAX { String::new() } else { format!(", condition {condition} is false") };
                format!("evaluation {at} param {}/{}{excluded}", reader.text(), reader.text())
            }
            11 => format!("skipped {at}: {}", reader.text()),
            12 => {
                let of_evaluation = std::array::from_fn(|_| reader.number());
                costs.push(of_evaluation);
                format!("costs {at}: {of_evaluation:?}")
            }
            13 => format!("stopped {at}"),
            14 => format!("incident {at}: {}", ["panic", "limit", "costly"][reader.number() as usize]),
            other => panic!("unknown entry {other}"),
        });
    }
    (lines, costs)
}

struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    fn number(&mut self) -> u32 {
        let (head, tail) = self.0.split_at(4);
        self.0 = tail;
        u32::from_le_bytes(head.try_into().unwrap_or_default())
    }

    fn text(&mut self) -> &'a str {
        let len = self.number() as usize;
        let (head, tail) = self.0.split_at(len);
        self.0 = tail;
        std::str::from_utf8(head).unwrap_or("not UTF-8")
    }
}
