//! Peak memory of hostile policies with an object of 3 MiB, as stated in docs/reference/limits.md, and memory that small policies
//! keep.
//!
//! `cargo test --release -p celgate-policy --test memory -- --nocapture` also prints times. `ONLY=<name>` runs a single
//! case. `NO_LIMITS=1` prints without checking.
#![allow(clippy::unwrap_used, clippy::panic, reason = "a test that cannot go on has failed")]

mod common;

use std::sync::Arc;
use std::time::{Duration, Instant};

use celgate_cel::context::MEMORY_LIMIT;
use celgate_policy::{Binding, Engine, Hook, Outcome, Plan, Policy};
use celgate_testkit::request::Request;
use common::{Run, Snapshot};
use serde_json::{Value, json};

/// Bytes that evaluating one request may allocate at the same time. Those among [`KEEPING`] need [`LOW_LIMIT`] for that.
const EVALUATION: u64 = 384 << 20;
/// A limit of memory that is quickly reached.
const LOW_LIMIT: usize = 128 << 20;
/// The evaluations whose values are no garbage, or not garbage that a temporary arena can free. Only the limit of memory
/// bounds them.
const KEEPING: [&str; 10] = [
    "a string doubled by variables",
    "format of a list that shares its parts",
    "split to characters, many",
    "findAll, many",
    "flatten of a list that shares its parts",
    "flatten once, of a list that shares its parts",
    "variables that are read in loops",
    "errors that quote a string, straight",
    "errors kept by many validations",
    "match conditions",
];
/// Bytes that compiling one policy may allocate at the same time.
const COMPILATION: u64 = 192 << 20;

/// Objects of 3 MiB as JSON.
fn object(kind: &str) -> Value {
    const SIZE: usize = 3 << 20;
    match kind {
        "text" => json!({"a": "a".repeat(SIZE)}),
        "wide" => json!({"a": "é".repeat(SIZE / 2)}),
        "list" => json!({"a": vec![1; SIZE / 2]}),
        "words" => json!({"a": (0..SIZE / 16).map(|i| format!("word-{i:08}")).collect::<Vec<_>>()}),
        "map" => {
            json!({"a": (0..SIZE / 20).map(|i| (format!("key-{i:08}"), json!(i))).collect::<serde_json::Map<_, _>>()})
        }
        "nested" => json!({"a": (0..64).fold(json!(1), |inner, _| json!([inner]))}),
        other => panic!("no object {other}"),
    }
}

fn peak(work: impl FnOnce()) -> (u64, Duration) {
    let mut took = Duration::ZERO;
    let counted = allocation_counter::measure(|| {
        let start = Instant::now();
        work();
        took = start.elapsed();
    });
    (counted.bytes_max, took)
}

/// A policy with these variables `v0`, `v1`, ... and validations.
fn spec(variables: &[String], validations: &[String]) -> Value {
    let variables: Vec<Value> = variables
        .iter()
        .enumerate()
        .map(|(i, expression)| json!({"name": format!("v{i}"), "expression": expression}))
        .collect();
    let validations: Vec<Value> = validations.iter().map(|expression| json!({"expression": expression})).collect();
    json!({"variables": variables, "validations": validations})
}

fn policy(expression: &str) -> Value {
    spec(&[], &[expression.to_owned()])
}

/// Policies whose expressions use much memory: name, object and policy. The function is long because it is a table.
fn evaluations() -> Vec<(&'static str, &'static str, Value)> {
    let doubling = |first: &str, step: &str, levels: usize, last: &str| {
        let mut variables = vec![first.to_owned()];
        variables.extend((1..levels).map(|i| step.replace('$', &format!("variables.v{}", i - 1))));
        spec(&variables, &[last.replace('$', &format!("variables.v{}", levels - 1))])
    };
    let repeated = |expression: &str, count: usize| spec(&[], &vec![expression.to_owned(); count]);
    let repeated_in_variables = |expression: &str, count: usize| {
        let variables: Vec<String> = vec![expression.to_owned(); count];
        let read: Vec<String> = (0..count).map(|i| format!("size(variables.v{i}) >= 0")).collect();
        spec(&variables, &read)
    };
    vec![
        ("a string concatenated", "text", policy("[1,2,3].map(i, object.a + object.a).size() == 3")),
        ("a string doubled by variables", "text", doubling("object.a", "$ + $", 8, "$.size() > 0")),
        (
            "concatenations in a loop",
            "text",
            policy("lists.range(1000).all(i, (object.a.substring(0, 4000) + 'x').size() > 0)"),
        ),
        ("replace in a loop", "text", policy("lists.range(200).all(i, 'a'.replace('a', object.a) != '')")),
        ("replace, kept", "text", policy("lists.range(10000).map(i, 'a'.replace('a', object.a)).size() > 0")),
        (
            "replace to the limit",
            "text",
            policy("lists.range(10).all(i, 'aaaaaaaaaaaaaaaaaaaa'.replace('a', object.a) != '')"),
        ),
        ("format in a loop", "text", policy("lists.range(200).all(i, '%s%s'.format([object.a, object.a]) != '')")),
        ("format of a list", "list", policy("lists.range(6).all(i, '%s'.format([object.a]) != '')")),
        ("format of a map", "map", policy("lists.range(6).all(i, '%s'.format([object.a]) != '')")),
        (
            "format of a list that shares its parts",
            "nested",
            doubling("[object.a]", "[$, $]", 60, "'%s'.format([$]) != ''"),
        ),
        ("join", "words", policy("object.a.join('-').size() > 0 && object.a.join('-').size() > 0")),
        ("join in a loop", "words", policy("lists.range(1000).all(i, object.a.join('') != '')")),
        ("quote in a loop", "text", policy("lists.range(1000).all(i, strings.quote(object.a) != '')")),
        ("upperAscii", "text", repeated("object.a.upperAscii() != ''", 30)),
        ("split to characters", "text", policy("object.a.split('').size() > 0")),
        ("split to characters, many", "text", repeated_in_variables("object.a.split('')", 30)),
        ("findAll", "text", policy("object.a.findAll('a').size() > 0")),
        ("findAll, many", "text", repeated_in_variables("object.a.findAll('')", 4)),
        ("a list mapped", "list", policy("object.a.map(x, [x]).size() > 0")),
        ("many lists mapped", "list", repeated_in_variables("object.a.slice(0, 100000).map(x, [x, x])", 60)),
        ("a map built", "list", policy("object.a.transformMap(i, v, [v]).size() > 0")),
        ("nested maps", "list", policy("object.a.transformMap(i, v, object.a.transformMap(j, w, w)).size() > 0")),
        ("many maps built", "list", repeated_in_variables("object.a.slice(0, 60000).transformMap(i, v, v)", 60)),
        ("a map transformed", "map", policy("object.a.transformMap(k, v, {k: v}).size() > 0")),
        (
            "a large literal in a loop",
            "list",
            policy(&format!("object.a.slice(0, 2500).all(i, [{}dyn(i)].size() > 0)", "dyn(1), ".repeat(8_000))),
        ),
        ("a large map literal in a loop", "list", {
            let entries: String = (0..5_000).map(|i| format!("'{i}': dyn(1), ")).collect();
            policy(&format!("object.a.slice(0, 1000).all(i, {{{entries} 'i': dyn(i)}}.size() > 0)"))
        }),
        ("lists.range", "nested", policy("lists.range(900000).size() > 0")),
        ("lists.range, many", "nested", repeated_in_variables("lists.range(900000)", 60)),
        ("lists added", "list", doubling("object.a", "$ + $", 40, "$.size() > 0")),
        ("lists added and copied", "list", doubling("object.a", "$ + $", 40, "$.reverse().size() > 0")),
        ("lists added and sliced", "list", doubling("object.a", "$ + $", 20, "$.slice(1, size($) - 1).size() > 0")),
        ("lists added and sorted", "list", doubling("object.a", "$ + $", 20, "$.sort().size() > 0")),
        ("lists added and mapped", "list", doubling("object.a", "$ + $", 20, "$.map(x, x).size() > 0")),
        (
            "flatten of a list that shares its parts",
            "nested",
            doubling("[1]", "[$, $]", 50, "$.flatten(60).size() > 0"),
        ),
        (
            "flatten once, of a list that shares its parts",
            "list",
            doubling("[object.a, object.a, object.a]", "$ + $", 12, "$.flatten().size() > 0"),
        ),
        (
            "indexOf in a list that shares its parts",
            "nested",
            doubling("[1]", "[$, $]", 50, "$.indexOf(1) > 0 || true"),
        ),
        ("comparison of lists that share their parts", "nested", doubling("[1]", "[$, $]", 50, "$ == $ + []")),
        ("sets of lists that share their parts", "nested", doubling("[1]", "[$, $]", 50, "sets.contains([$], [$])")),
        ("loops that copy what they read", "list", {
            let nest = (0..12).fold("l[0] + i == 0".to_owned(), |inner, _| format!("[0, 1].all(i, {inner})"));
            policy(&format!("[object.a.slice(0, 900000)].all(l, [l.slice(0, 1), [object.a].flatten()].all(x, {nest}))"))
        }),
        ("variables that are read in loops", "text", {
            let step = "[0, 1].all(i, size(['aaaaaaaaaa'.replace('a', object.a)]) == 1 && $)";
            doubling("true", step, 40, "$")
        }),
        ("sorted", "words", policy("object.a.slice(0, 600).sort().size() > 0")),
        ("distinct", "words", policy("object.a.distinct().size() > 0 || true")),
        ("optionals", "list", policy("object.a.map(x, optional.of(optional.of(x))).size() > 0")),
        ("errors that quote a string", "text", policy("lists.range(200).all(i, {'a': 1}[object.a] == 1 || true)")),
        ("errors that quote a string, straight", "text", policy(&vec!["{}[object.a]"; 4_000].join(" == 1 || "))),
        ("errors that quote a list", "list", policy("lists.range(6).all(i, [?dyn(object.a)] == [] || true)")),
        ("errors that quote what shares its parts", "nested", doubling("[1]", "[$, $]", 50, "[?dyn($)] == []")),
        ("errors kept by many validations", "text", repeated("{}[object.a] == 1", 300)),
        ("join errors", "list", policy("lists.range(6).all(i, [dyn(object.a)].join() == '' || true)")),
        ("conversions", "wide", policy("lists.range(10000).all(i, string(bytes(object.a)) != '')")),
        ("bytes added", "text", policy("[1,2,3,4].map(i, bytes(object.a) + bytes(object.a)).size() > 0")),
        ("computed patterns", "text", policy("lists.range(10000).all(i, !'b'.matches('\\\\pL{150}' + string(i)))")),
        (
            "a computed pattern as large as Go allows",
            "text",
            policy("object.a.substring(0, 9).matches('(' + object.a.substring(0, 3300) + '){0,1000}b') || true"),
        ),
        (
            "a large pattern in a long text",
            "text",
            policy("object.a.substring(0, 10000).matches('\\\\pL{999}1') || true"),
        ),
        (
            "computed small patterns",
            "text",
            policy("lists.range(10000).all(i, !'b'.matches('^[a-z]{1,63}$' + string(i)))"),
        ),
        ("matching a long text", "text", policy("object.a.substring(0, 100000).matches('(a|b|ab)*c') || true")),
        (
            "url queries",
            "text",
            policy(
                "lists.range(1000).all(i, url('/?' + object.a.substring(0, 5000).replace('a', 'a&')).getQuery().size() > 0)",
            ),
        ),
        (
            "large quantities",
            "text",
            policy("lists.range(100).all(i, isQuantity(object.a.substring(0, 10000).replace('a', '9')))"),
        ),
        ("timestamps as text", "list", policy("object.a.map(i, string(timestamp(i))).size() > 0")),
        (
            "messages",
            "text",
            json!({"validations": (0..100).map(|_| json!({"expression": "false",
            "messageExpression": "object.a.upperAscii()"})).collect::<Vec<_>>()}),
        ),
        (
            "annotations",
            "text",
            json!({"validations": [{"expression": "true"}],
            "auditAnnotations": (0..20).map(|i| json!({"key": format!("k{i}"), "valueExpression": "object.a.upperAscii()"})).collect::<Vec<_>>()}),
        ),
        (
            "match conditions",
            "text",
            json!({"validations": [{"expression": "true"}],
            "matchConditions": (0..64).map(|i| json!({"name": format!("c{i}"), "expression": "{}[object.a] == 1"})).collect::<Vec<_>>()}),
        ),
    ]
}

/// Policies whose expressions are expensive to compile: name and policy. An expression has at most 100,000 characters,
/// a policy at most 1.5 MiB.
fn compilations() -> Vec<(&'static str, Value)> {
    let nest = |open: &str, close: &str, depth: usize, inner: &str| {
        format!("{}{inner}{}", open.repeat(depth), close.repeat(depth))
    };
    let joined = |part: &str, by: &str| vec![part; 99_000 / (part.len() + by.len())].join(by);
    let doubled = format!("[1]{}", ".map(a, {'a': a, 'b': a})".repeat(11));
    let lists = format!("[1]{}", ".map(a, [a, a])".repeat(11));
    let patterns = |pattern: &str, count: usize| -> Vec<String> {
        (0..count).map(|i| format!("'a'.matches('{pattern}{i}')")).collect()
    };
    vec![
        ("a long sum", policy(&format!("{} > 0", joined("1", "+")))),
        ("a long sum of variables", policy(&format!("{} > 0", joined("object.a.b", "+")))),
        ("unknown names", policy(&joined("a", "+"))),
        ("syntax errors", policy(&"a b ".repeat(25_000))),
        ("unterminated strings", policy(&"'\n".repeat(33_000))),
        ("a large list", policy(&format!("[{}].size() > 0", joined("1", ",")))),
        ("a large list of lists", policy(&format!("[{}].size() > 0", joined("[]", ",")))),
        (
            "a large map",
            policy(&format!("{{{}}}.size() > 0", (0..9_000).map(|i| format!("'{i}':1")).collect::<Vec<_>>().join(","))),
        ),
        ("nested lists", policy(&format!("{}.size() > 0", nest("[", "]", 240, "1")))),
        ("nested comprehensions", policy(&nest("[1].all(x, ", ")", 60, "true"))),
        ("chained comprehensions", policy(&format!("object.a{}.size() > 0", ".map(x, x)".repeat(120)))),
        ("many comprehensions", policy(&joined("object.a.all(x, x > 1)", " && "))),
        ("chained optMap", policy(&format!("optional.of(1){}.hasValue()", ".optMap(x, x)".repeat(14)))),
        (
            "chained optMap of a long text",
            policy(&format!("optional.of('{}'){}.hasValue()", "x".repeat(90_000), ".optMap(x, x)".repeat(14))),
        ),
        ("a type of maps that doubles", policy(&format!("{doubled}.size() > 0"))),
        ("a type that doubles, many times", policy(&joined(&format!("{lists}.size() > 0"), " && "))),
        ("a type that doubles too often", policy(&format!("[1]{}.size() > 0", ".map(a, [a, a])".repeat(30)))),
        (
            "a type that doubles as a map",
            policy(&format!("[1]{}.size() > 0", ".transformMap(a, b, {a: b})".repeat(30))),
        ),
        ("errors that show types", policy(&format!("{doubled}.map(x, {})", joined("x + 1", ",").replace(",", " == ")))),
        ("a large pattern", policy("object.a.matches('\\\\pL{300}')")),
        ("a pattern as large as Go allows", policy(&format!("object.a.matches('({}){{1000}}')", "a".repeat(3_300)))),
        ("a pattern of many classes", policy(&format!("object.a.matches(r'{}')", r"\pL".repeat(24_000)))),
        ("large patterns in one expression", policy(&patterns("\\\\pL{300}", 4).join(" || "))),
        ("large patterns in many expressions", spec(&[], &patterns("\\\\pL{300}", 8))),
        ("many expressions", spec(&[], &vec!["object.metadata.name.startsWith('a')".to_owned(); 20_000])),
        ("constants folded", policy(&format!("{} != ''", joined("string(1.5)", "+")))),
        ("a constant list searched", policy(&format!("1 in [{}]", joined("1", ",")))),
    ]
}

#[test]
fn compiling_stays_within_its_bound() {
    let wanted = std::env::var("ONLY").unwrap_or_default();
    for (name, spec) in compilations().into_iter().filter(|case| wanted.is_empty() || case.0 == wanted) {
        let json = json!({"metadata": {"name": "p"}, "spec": spec}).to_string();
        let mut policy = None;
        let (bytes, took) = peak(|| policy = Some(Policy::from_json(json.as_bytes()).unwrap()));
        let before = allocation_counter::measure(|| drop(policy));
        let kept = before.bytes_current.unsigned_abs();
        println!("{name} | {} MiB | {} KiB kept | {} ms", bytes >> 20, kept >> 10, took.as_millis());
        assert!(bytes <= COMPILATION || std::env::var("NO_LIMITS").is_ok(), "{name}: {bytes}");
    }
}

/// Decides a request under a limit of memory. Returns the peak of allocated bytes, and the report.
fn evaluate(name: &str, kind: &str, spec: Value, limit: usize) -> (u64, String) {
    let mut run = Run::new(Snapshot::of(spec).plan().with_memory_limit(limit), &Request::create(object(kind)));
    let (bytes, took) = peak(|| while run.step(&[]) != Outcome::Done {});
    let report = run.lines().join(" ");
    let end = report.char_indices().rev().nth(70).map_or(0, |(at, _)| at);
    println!("{name} | {} of {} MiB | {} ms | {}", bytes >> 20, limit >> 20, took.as_millis(), &report[end..]);
    (bytes, report)
}

#[test]
fn evaluating_stays_within_its_bound() {
    let wanted = std::env::var("ONLY").unwrap_or_default();
    for (name, kind, spec) in evaluations().into_iter().filter(|case| wanted.is_empty() || case.0 == wanted) {
        // The last chunk of an arena can be as large as all earlier ones together.
        let keeping = [(LOW_LIMIT, EVALUATION), (MEMORY_LIMIT, 2 * MEMORY_LIMIT as u64)];
        for &(limit, bound) in if KEEPING.contains(&name) { &keeping[..] } else { &[(MEMORY_LIMIT, EVALUATION)] } {
            let (bytes, _) = evaluate(name, kind, spec.clone(), limit);
            assert!(bytes <= bound || !wanted.is_empty() || std::env::var("NO_LIMITS").is_ok(), "{name}: {bytes}");
        }
    }
}

#[test]
fn the_value_that_exceeds_the_limit_is_an_error() {
    let variables = vec!["lists.range(900000)".to_owned(); 8];
    let sizes: Vec<_> = (0..8).map(|i| format!("size(variables.v{i})")).collect();
    let spec = spec(&variables, &[format!("{} > 0", sizes.join(" + "))]);
    let (_, report) = evaluate("kept lists", "nested", spec.clone(), LOW_LIMIT);
    let error = r#"variable "v6" fails to evaluate: operation cancelled: actual cost limit exceeded"#;
    assert!(report.contains(error), "{report}");
    assert_eq!(evaluate("kept lists", "nested", spec, MEMORY_LIMIT).1, "");
}

#[test]
fn garbage_does_not_count_for_the_limit() {
    let in_expressions = spec(&[], &vec!["lists.range(900000).size() > 0".to_owned(); 10]);
    let in_a_loop = policy("lists.range(100).all(i, ['a'.replace('a', object.a)].size() == 1)");
    for (name, spec) in [("garbage of expressions", in_expressions), ("garbage of a loop", in_a_loop)] {
        // The prefilter leaves a policy with an annotation to the evaluator.
        let spec =
            json!({"validations": spec["validations"], "auditAnnotations": [{"key": "k", "valueExpression": "null"}]});
        assert_eq!(evaluate(name, "text", spec, LOW_LIMIT).1, "", "{name}");
    }
}

/// Memory that a small policy with its binding may keep, and that they may add to a plan: bytes, and tenths of
/// allocations. There can be many small policies, so more needs a good reason.
const KEPT: (u64, u64) = (1_900, 175);
const PLANNED: (u64, u64) = (380, 22);

/// A small policy with its binding.
fn small(i: usize) -> PolicyWithBinding {
    let (policy, binding) = common::small(i);
    (Arc::new(Policy::from_json(policy.as_bytes()).unwrap()), Arc::new(Binding::from_json(binding.as_bytes()).unwrap()))
}

type PolicyWithBinding = (Arc<Policy>, Arc<Binding>);

/// Memory that `work` keeps, divided by `of`: bytes, and tenths of allocations.
fn kept(of: usize, work: impl FnOnce()) -> (u64, u64) {
    let counted = allocation_counter::measure(work);
    (counted.bytes_current.unsigned_abs() / of as u64, counted.count_current.unsigned_abs() * 10 / of as u64)
}

#[test]
fn small_policies_keep_little() {
    let count = 100 * common::CHECKS.lines().count();
    (0..common::CHECKS.lines().count()).for_each(|i| drop(small(i)));
    let mut policies = Vec::with_capacity(count);
    let compiled = kept(count, || policies.extend((0..count).map(small)));
    let hooks = policies.iter().zip(0..).map(|((policy, _), at)| Hook {
        policy: Arc::clone(policy),
        bindings: at..at + 1,
        params: None,
        error: None,
        namespaced_params: false,
    });
    let engine = Engine::new(hooks.collect(), policies.iter().map(|(_, binding)| Arc::clone(binding)).collect());
    let (engine, key) = (Arc::new(engine), common::pod_key().to_string());
    let mut plan = None;
    let planned = kept(count, || plan = Some(Plan::new(engine, key.as_bytes()).unwrap()));
    println!("kept {compiled:?}, planned {planned:?}");
    for ((bytes, blocks), (most_bytes, most_blocks)) in [(compiled, KEPT), (planned, PLANNED)] {
        assert!(
            bytes <= most_bytes && blocks <= most_blocks,
            "{bytes} bytes in {}.{} blocks",
            blocks / 10,
            blocks % 10
        );
    }
}

#[test]
fn a_plan_estimates_the_memory_of_a_large_prefilter() {
    let tests: Vec<_> = (0..100).map(|i| format!("object.l{i}.all(e, e.a.lowerAscii() == 'a')")).collect();
    let (engine, key) = (Arc::new(Snapshot::of(spec(&[], &tests)).engine()), common::pod_key().to_string());
    let mut plan = None;
    let (bytes, _) = kept(1, || plan = Some(Plan::new(engine, key.as_bytes()).unwrap()));
    let info: Value = serde_json::from_str(&plan.unwrap().info_json()).unwrap();
    let estimate = info["prefilterBytes"].as_u64().unwrap();
    assert!((bytes / 4..2 * bytes).contains(&estimate), "{estimate} for {bytes}");
}

/// Lowering unrolls loops over literals. It must not copy a variable or a constant for each element without counting that.
#[test]
fn planning_unrolled_loops_takes_little_memory() {
    let list = |element: &str, count: usize| vec![element; count].join(",");
    let numbers = (0..80).map(|i| i.to_string()).collect::<Vec<_>>().join(",");
    let in_loops = |body: String| format!("[{numbers}].all(i, [{numbers}].all(j, {body}))");
    let (ones, copies, bodies) = (list("1", 1_000), list("k", 80), list("[1].map(x, x)", 1_200));
    let names = (0..10_000).map(|i| format!("'{i}'")).collect::<Vec<_>>().join(",");
    for expression in [
        format!("[[size(object.a),{ones}]].all(k, [[{copies}]].all(l, [{bodies}].size() > 0))"),
        in_loops(format!("object.a.substring(i, j).split('{}').size() > 0", "x".repeat(60_000))),
        in_loops(format!("object.a in [{names}]")),
        in_loops(format!("[{}].all(l, true)", list(&format!("object{}", ".a".repeat(200)), 40))),
    ] {
        let snapshot = Snapshot::of(policy(&expression));
        let bytes = allocation_counter::measure(|| drop(snapshot.plan())).bytes_total;
        assert!(bytes < 64 << 20, "{bytes} for {}", &expression[..60]);
    }
}

/// A conditional with `2^depth` different branches.
fn branches(depth: u32, first: u32, branch: &impl Fn(u32) -> String) -> String {
    let Some(inner) = depth.checked_sub(1) else { return branch(first) };
    let (a, b) = (branches(inner, 2 * first, branch), branches(inner, 2 * first + 1, branch));
    format!("(has(object.b{depth}) ? {a} : {b})")
}

/// Each kind of request has a plan, so a policy's text must not be multiplied in it, nor in the work of making it.
#[test]
fn hostile_policies_give_small_plans() {
    let many = |count: usize, each: &dyn Fn(usize) -> String| (0..count).map(each).collect::<Vec<_>>();
    let long = |length: usize| "z".repeat(length);
    let fields_of = |policy: usize, name: usize| {
        let fields = many(200, &|i| format!("object.p{policy}a{i}")).join(",");
        vec![self::policy(&format!("has([{fields}][0].{})", long(name)))]
    };
    let mut chain = vec![format!("[{}][0]", many(32, &|i| format!("params.a{i}")).join(","))];
    chain.extend(many(6, &|i| format!("variables.v{i}.{}", long(95_000))));
    chain.push("variables.v6.all(x, object.l.all(y, y == 1))".into());
    let mut below_the_param = spec(&chain, &["object.a != 1".into()]);
    below_the_param["paramKind"] = json!({"apiVersion": "v1", "kind": "ConfigMap"});
    let cases = [
        (
            "a large variable in each validation",
            vec![spec(
                &[branches(9, 0, &|i| format!("'{i}'"))],
                &many(1000, &|i| format!("variables.v0 != object.f{i}")),
            )],
        ),
        ("a large formula of costs", vec![spec(&[], &many(1500, &|i| format!("object.f{i} == object.g{i}")))]),
        (
            "a long name in each branch",
            vec![policy(&format!("{}.{}", branches(10, 0, &|i| format!("object.f{i}")), long(50_000)))],
        ),
        ("long names below many fields of the param", vec![below_the_param]),
        ("a long name in many fields", fields_of(0, 11_000)),
        ("names in the fields of many policies", (0..50).flat_map(|policy| fields_of(policy, 100)).collect()),
    ];
    let binding = json!({"paramRef": {"name": "p", "parameterNotFoundAction": "Deny"}});
    for (name, policies) in cases {
        let add = |snapshot: Snapshot, (i, spec)| snapshot.policy(&format!("p{i}"), spec, vec![binding.clone()]);
        let snapshot = policies.into_iter().enumerate().fold(Snapshot::default(), add);
        let (engine, key) = (Arc::new(snapshot.engine()), common::pod_key().to_string());
        let mut plan = None;
        let counted = allocation_counter::measure(|| plan = Plan::new(Arc::clone(&engine), key.as_bytes()).ok());
        let described = plan.unwrap().info_json().len();
        assert!(counted.bytes_current < 2 << 20 && counted.bytes_total < 96 << 20, "{name}: {counted:?}");
        assert!(described < 128 << 10, "{name}: a description of {described} bytes");
    }
}

/// The prefilter computes a value of two loops at each read, and frees nothing until its session ends.
#[test]
fn the_prefilter_takes_little_memory_and_frees_it() {
    let sums = "object.lists.map(a, object.lists.map(b, a + b))".to_owned();
    let policy = spec(&[sums], &["object.n.all(i, variables.v0.all(l, l.all(sum, size(sum) > i)))".into()]);
    let request = Request::create(json!({"lists": [vec![1; 4_000]], "n": vec![1; 2_000]}));
    let mut run = Run::new(Snapshot::of(policy).plan(), &request);
    let counted = allocation_counter::measure(|| while run.step(&[]) == Outcome::Yield {});
    assert_eq!(run.lines(), [""; 0]);
    assert!((16 << 20..128 << 20).contains(&counted.bytes_max) && counted.bytes_current < 1 << 20, "{counted:?}");
}

/// The short text is searched without an automaton. The long one builds it, after the other patterns were looked up.
#[test]
fn patterns_that_grow_in_the_prefilter_stay_within_their_cache() {
    let policy = spec(&[], &["object.texts.all(t, object.patterns.all(p, !t.matches(p)))".into()]);
    let patterns: Vec<_> = (0..30).map(|i| format!(r"\pL{{5}}{i}")).collect();
    let request = Request::create(json!({"texts": ["a", "a".repeat(40_000)], "patterns": patterns}));
    let mut run = Run::new(Snapshot::of(policy).plan(), &request);
    let counted = allocation_counter::measure(|| while run.step(&[]) == Outcome::Yield {});
    assert_eq!(run.lines(), [""; 0]);
    assert!((1 << 20..6 << 20).contains(&counted.bytes_current), "{counted:?}");
}
