use bumpalo::Bump;
use celgate_testkit::record::{Root, encode};
use serde_json::{Value as Json, json};

use super::*;
use crate::check::check;
use crate::context::{EvalContext, NoHost};
use crate::decls::VariableDecl;
use crate::env::EnvBuilder;
use crate::function::FunctionTable;
use crate::library::{comprehensions, optional, standard, strings};
use crate::parser::{ParseOptions, parse};
use crate::plan::{PlanOptions, plan};
use crate::record::Record;
use crate::types::Type;
use crate::value::Value;

const LIMIT: u64 = 1_000_000;

/// Two roots, a map of computed variables, and the param record.
const VARIABLES: [&str; 4] = ["x", "y", "v", "p"];

fn program(text: &str) -> Program {
    let libraries = [&standard::LIBRARY, &optional::LIBRARY, &comprehensions::LIBRARY, &strings::LIBRARY];
    let builder = libraries.iter().fold(EnvBuilder::new(), |builder, library| builder.functions((library.functions)()));
    let variable = |name: &str| VariableDecl { name: name.to_owned(), ty: Type::Dyn };
    let env = builder.build().with_variables(VARIABLES.map(variable));
    let checked = parse(text, &ParseOptions::kubernetes()).and_then(|ast| check(ast, &env)).unwrap();
    plan(&checked, &PlanOptions { variables: &VARIABLES, functions: &FunctionTable::new(libraries) }).unwrap()
}

/// Describes [`VARIABLES`]. Contains the computed variables.
struct TestInputs<'p>(&'p [(&'p str, Program)]);

impl<'p> Inputs<'p> for TestInputs<'p> {
    fn variable(&self, slot: u32) -> Input<'p> {
        match slot {
            0 | 1 => Input::Root(slot),
            2 => Input::Fields,
            _ => Input::ParamRecord,
        }
    }

    fn field(&self, _: u32, name: &str) -> Input<'p> {
        self.0
            .iter()
            .find(|(variable, _)| *variable == name)
            .map_or(Input::Unknown, |(_, program)| Input::Program(program))
    }
}

const NO_VARIABLES: ComputedVariables<'_, '_> = ComputedVariables { slot: 2, programs: &[], times: 0 };

/// Compiles programs into one prefilter.
fn compile<'p>(
    programs: &'p [Program],
    inputs: &TestInputs<'p>,
    variables: ComputedVariables<'_, 'p>,
    share: bool,
) -> (Prefilter, Vec<Option<CompiledPredicate>>) {
    let mut builder = Builder::default();
    let add = |program| {
        let bound = CostBound::new(variables, std::iter::once(program), LIMIT)?;
        builder.add_expressions([(program, inputs as &dyn Inputs<'p>)], bound)
    };
    let indexes: Vec<Option<usize>> = programs.iter().map(add).collect();
    let (prefilter, compiled) = builder.build(share).unwrap();
    (prefilter, indexes.into_iter().map(|index| compiled[index?]).collect())
}

/// The result of each expression. It must not depend on whether they share work.
fn results(variables: &[(&str, &str)], expressions: &[&str], record: &Record<'_>) -> Vec<Option<bool>> {
    let variables: Vec<(&str, Program)> = variables.iter().map(|(name, text)| (*name, program(text))).collect();
    let programs: Vec<Program> = expressions.iter().map(|text| program(text)).collect();
    let computed: Vec<(&str, &Program)> = variables.iter().map(|(name, program)| (*name, program)).collect();
    let computed = ComputedVariables { slot: 2, programs: &computed, times: 1 };
    let [shared, unshared] = [true, false].map(|share| {
        let (prefilter, predicates) = compile(&programs, &TestInputs(&variables), computed, share);
        let mut cache = SlotCache::default();
        let mut eval = || {
            let mut session = prefilter.session(record, &mut cache);
            predicates.iter().map(|predicate| session.eval(predicate.as_ref()?)).collect::<Vec<_>>()
        };
        // Later sessions find the inline caches filled.
        let [first, second, third] = [eval(), eval(), eval()];
        assert_eq!((&first, &second), (&second, &third));
        first
    });
    assert_eq!(shared, unshared);
    shared
}

fn pod() -> Json {
    json!({
        "metadata": {"name": "web", "labels": {"app": "web", "a.b/c": "d"}},
        "spec": {
            "replicas": 3, "paused": false, "nothing": null, "half": 0.5, "os": "Linux",
            "containers": [
                {"name": "a", "image": "r.io/a:1", "ports": [{"port": 80}, {"port": 443}], "security": {"privileged": false, "drop": ["ALL"]}},
                {"name": "b", "image": "r.io/b:latest", "security": {"privileged": false, "drop": ["KILL", "ALL"]}},
            ],
            "init": [{"name": "i", "image": "docker.io/i", "security": {"privileged": true}}],
            "empty": [],
        },
    })
}

#[test]
fn tests_of_missing_fields_follow_has() {
    let expressions = [
        ("has(x.spec.missing) && x.spec.missing == 1", Some(false)),
        ("has(x.spec.missing) && x.spec.missing != 1", Some(false)),
        ("!has(x.spec.missing) || x.spec.missing == 1", Some(true)),
        ("!has(x.spec.missing) || x.spec.missing.all(e, e.n == 1)", Some(true)),
        ("!(has(x.spec.missing) && 'a' in x.spec.missing)", Some(true)),
        ("has(x.metadata.labels) && 'app' in x.metadata.labels && !('b' in x.metadata.labels)", Some(true)),
        ("has(x.spec.missing) && (x.spec.missing == 1 || x.spec.paused == false)", Some(false)),
        ("has(x.spec.missing) && has(x.spec.missing) && x.spec.missing == 1", Some(false)),
        ("has(x.spec.missing) && !has(x.spec.missing)", Some(false)),
        ("x.spec.containers.all(c, !has(c.ports) || c.ports.exists(p, p.port == 80))", Some(true)),
        ("(has(x.spec.missing) || !x.spec.paused) && x.spec.missing == 1", None),
        ("has(x.spec.missing) || x.spec.missing == 1", None),
    ];
    let bytes = encode(&[Root::Typed(pod()), Root::Plain(Json::Null)]);
    let record = Record::parse(&bytes).unwrap();
    let texts = expressions.map(|(text, _)| text);
    for ((text, expected), result) in expressions.iter().zip(results(&[], &texts, &record)) {
        assert_eq!(result, *expected, "{text}");
    }
}

const VARIABLE_TEXTS: [(&str, &str); 8] = [
    ("nothing", "x.spec.paused ? x.spec : dyn(null)"),
    ("unnamed", "!x.spec.containers.all(c, has(c.image))"),
    ("pod", "x.metadata.name == 'web' ? x.spec : {}"),
    ("all", "x.spec.containers + (has(x.spec.init) ? x.spec.init : [])"),
    ("allowed", "['a', 'b', 'c']"),
    ("named", "x.spec.containers.all(c, has(c.name))"),
    ("missing", "x.spec.missing"),
    ("name", "x.metadata.name"),
];

/// The prefilter supports these expressions and agrees with the evaluator.
#[test]
fn known_results_are_those_of_the_evaluator() {
    let expressions = [
        ("x.spec.paused == false && !x.spec.paused", true),
        ("x.metadata.name == 'web' || x.nosuch.field", true),
        ("x.metadata.name != 'web'", false),
        ("has(x.spec.replicas) && has(x.spec.nothing) && !has(x.spec.other)", true),
        ("x.spec.replicas > 2 && 3 >= x.spec.replicas && x.spec.replicas != 4 && x.spec.replicas < 4", true),
        ("x.spec.nothing == null && x.spec.replicas != null && y == null", true),
        ("x.spec.replicas == 'three' || x.spec.paused == 0", false),
        (
            "'app' in x.metadata.labels && x.metadata.labels['app'] == x.metadata.name && !('b' in x.metadata.labels)",
            true,
        ),
        ("x.metadata.name in ['a', 'web'] && x.metadata.name in ['web'] && !(x.metadata.name in [])", true),
        ("x.spec.containers.all(c, c.image.startsWith('r.io/') && !c.security.privileged)", true),
        ("x.spec.containers.exists(c, c.image.endsWith(':latest'))", true),
        ("x.spec.containers.exists(c, c.image.contains('docker'))", false),
        ("x.spec.containers.all(c, c.security.drop.exists(d, d == 'ALL') && 'ALL' in c.security.drop)", true),
        ("x.spec.containers.all(c, !has(c.ports) || c.ports.all(p, p.port < 500 && x.spec.replicas == 3))", true),
        ("x.spec.containers.all(c, x.spec.containers.exists(d, d.name != c.name))", true),
        ("x.spec.containers.all(c, x.spec.containers.all(d, d.name == c.name))", false),
        ("x.spec.empty.all(c, c.nosuch) && !x.spec.empty.exists(c, c.nosuch)", true),
        ("[x.spec.containers, x.spec.init].all(l, l.all(c, has(c.security)))", true),
        ("(x.spec.containers + x.spec.init).exists(c, c.security.privileged)", true),
        ("size(x.spec.containers) == 2 && x.spec.containers.size() < 3", true),
        ("(has(x.spec.init) ? x.spec.init : []).all(c, c.name == 'i')", true),
        ("x.?spec.os.orValue('windows') == 'Linux' && x.spec.?nosuch.deep.orValue('z') == 'z'", true),
        ("x.spec.os.lowerAscii() == 'linux' && x.spec.os.lowerAscii() != 'windows'", true),
        ("v.all.exists(c, c.image.startsWith('docker.io/'))", true),
        ("v.all.all(c, c.name in v.allowed)", false),
        ("x.spec.containers.all(c, v.allowed.exists(a, a == c.name) && v.named)", true),
        ("x.spec.containers.all(c, x.spec.containers.all(d, v.named && d.name != 'x') && c.name != 'x')", true),
        ("x.spec.containers.all(c, !v.unnamed && c.name != 'b')", false),
        ("x.spec.containers.exists(c, !v.unnamed && c.name == 'b')", true),
        ("v.name == 'web' && v.named == true && (v.named || v.missing)", true),
        ("x.metadata.labels.all(k, k != '' && x.metadata.labels[k] in ['web', 'd'])", true),
        ("x.metadata.labels.exists(k, k.startsWith('a.b/') && x.metadata.labels[k] == 'web')", false),
        ("x.spec.replicas < 1 + 3 && x.spec.os.upperAscii() == 'LINUX'", true),
        ("[x.spec, {}].exists(s, !has(s.os)) && v.pod.os == 'Linux' && has(v.pod.os)", true),
        ("true", true),
        ("x.spec.os.lowerAscii() != 'Linux' && x.spec.os.upperAscii().contains('NU')", true),
        ("x.spec.containers[0].name == 'a' && x.spec.containers[1].image.split(':')[1] == 'latest'", true),
        ("x.metadata.labels.all(k, x.metadata.labels[x.spec.containers[0].name + 'pp'] == 'web')", true),
        ("['app'].all(k, x.metadata.labels[k] == 'web' && x.metadata.labels[?k].hasValue())", true),
        ("x.spec.containers.all(c, 'q.io,r.io'.split(',').exists(r, c.image.startsWith(r + '/')))", true),
        ("x.spec.containers.all(c, x.spec.init.all(i, c.name + i.name == 'ai'))", false),
        ("x.spec.containers.exists(c, x.spec.init.all(i, c.name + i.name == 'bi'))", true),
        ("x.spec.containers.all(c, c.image.matches('^r[.]io/[a-z]+:') && c.image.matches(c.name))", true),
        ("'a:1' in x.spec.containers[0].image.split('/') && size(x.spec.os) == 5 && size(x.metadata.labels) > 1", true),
        ("size(x.spec.containers + x.spec.init) == 3 && size(v.all) <= 3 && x.spec.replicas * 2 - 1 == 5", true),
        ("x.spec.containers.all(c, x.spec.containers.exists_one(d, d.name == c.name))", true),
        ("x.spec.containers[0].ports.all(p, x.spec.containers[0].ports.exists_one(q, q.port == p.port))", true),
        ("x.spec.containers.all(c, x.spec.containers.exists_one(d, c.image.contains(d.name)))", false),
        ("x.spec.containers.all(c, x.spec.containers.exists(d, d.image.contains(c.name) && d.name == c.name))", true),
        ("x.spec.init.exists(i, x.spec.containers.exists(c, c.name + i.name == c.image))", false),
        (
            "x.spec.init.all(i, x.spec.containers.exists(c, (c.name + i.name).startsWith(c.name) && c.name == 'b'))",
            true,
        ),
        ("x.spec.containers.exists_one(c, has(c.image)) || x.spec.empty.exists_one(c, true)", false),
        ("x.spec.containers.filter(c, has(c.ports)).all(c, size(c.ports) == 2)", true),
        ("x.spec.containers.map(c, c.name).exists(n, n == 'b') && 'a' in x.spec.containers.map(c, c.name)", true),
        ("size(v.all.filter(c, c.name == 'z')) == 0 && v.all.filter(c, c.security.privileged).size() >= 1", true),
        ("x.spec.containers.all(c, c.?security.?privileged == optional.of(false) && c.?a == c.?b)", true),
        ("x.spec.?os == x.spec.?missing || x.spec.?missing == x.spec.?os", false),
        ("x.spec.containers.all(c, c.ports.all(p, p.port > 1) || !has(c.ports))", true),
        ("x.spec.missing == 1 && has(x.spec.missing)", false),
        ("[x.spec.init.all(i, has(i.name))].all(b, x.spec.containers.all(c, b && c.name == 'a'))", false),
        ("x.spec.init.all(i, has(i.name)) in x.spec.containers.map(c, c.name == 'b')", true),
        ("has(v.nothing.os) || v.nothing != null || [x.spec.os, x.metadata.name][1] != 'web'", false),
        ("x.spec.containers.exists(c, c.image.replace('r.io', '').replace('', '-') == '-/-a-:-1-')", true),
        ("{'a': x.spec.os, 'b': x.spec.paused}.a == 'Linux' && !has({'a': x.spec.os}.b)", true),
        ("v.all.map(c, {'n': c.name, 'i': 'in ' + c.image}).exists(m, m.n == 'i' && m.i == 'in docker.io/i')", true),
        ("has({'a': 'in ' + x.spec.os + x.metadata.name}.a)", true),
        ("x.spec.containers.all(c, c.name in x.spec.init.map(i, i.name) + ['a'])", false),
        // Parts that are not supported, but that nothing reaches.
        ("!x.spec.paused || x.spec.containers == x.spec.init", true),
        ("(x.spec.paused ? {'a': x.spec.os} : x.metadata.labels).app == 'web'", true),
        ("x.spec.containers.filter(c, c.security.privileged).map(c, {c.name: c.image}).size() == 0", true),
        ("x.spec.containers.all(c, has(c.image) || c.ports.map(p, string(p.port)).join(',') == '')", true),
    ];
    let bytes = encode(&[Root::Typed(pod()), Root::Plain(Json::Null)]);
    let record = Record::parse(&bytes).unwrap();
    let texts = expressions.map(|(text, _)| text);
    for ((text, expected), result) in expressions.iter().zip(results(&VARIABLE_TEXTS, &texts, &record)) {
        assert_eq!(result, Some(*expected), "{text}");
        if text.contains("v.") {
            continue;
        }
        let (arena, program) = (Bump::new(), program(text));
        let ctx = EvalContext::new(&arena, &NoHost, LIMIT);
        let value = program.eval(&ctx, &[record.root(0), record.root(1)]);
        assert!(matches!(value, Value::Bool(value) if value == *expected), "{text}");
        let (prefilter, predicate) = Prefilter::for_expression(&program, LIMIT).unwrap();
        let most = prefilter.session(&record, &mut SlotCache::default()).max_cost(&predicate);
        assert!(most.is_some_and(|most| most >= ctx.cost()), "{text} costs {}, not {most:?}", ctx.cost());
    }
}

/// The result is unknown where evaluation fails or might fail, and for expressions that are not supported.
#[test]
fn failing_and_unsupported_expressions_are_unknown() {
    let expressions = [
        "x.spec.missing == 1",
        "has(x.missing.a)",
        "x.spec.replicas",
        "x.nosuch.field || true",
        "x.spec.half == 1",
        "x.spec == 1",
        "x.spec.containers == x.spec.containers",
        "x.spec.replicas.all(c, true)",
        "x.spec.all(k, k != '')",
        "x.metadata.labels.all(k, x.metadata.labels[x.metadata.name] == 'd')",
        "x.spec.containers.all(k, x.spec.containers[k].name == 'd')",
        "{bytes(x.spec.os): x.spec.missing}.size() == 1 && has(x.spec.missing)",
        "x.metadata.labels.exists(k, k == 'app' || {bytes(k): 1}.size() == 1)",
        "(x.metadata.name == 'other' ? x.spec : {}).os == 'Linux'",
        "[x.spec.missing, 1].exists(i, true)",
        "(x.spec.containers + x.spec.replicas).exists(c, c.name == 'a')",
        "'a' in ['a', x.spec.missing]",
        "x.spec.containers.all(c, c.ports.size() > 0)",
        "x.spec.containers.map(c, c.name).size() == 2",
        "x.spec.containers[2].name == 'a'",
        "x.spec.replicas.lowerAscii() != 'a'",
        "x.spec.os.matches(x.spec.os + '(')",
        "x.spec.replicas in [dyn('a'), dyn(3)]",
        "x.spec.containers.exists_one(c, c.name == 'a' ? true : c.ports[0] == 1)",
        "x.spec.containers.filter(c, c.ports[0].port == 80).exists(c, true)",
        "x.spec.containers.map(c, c.ports).exists(p, true)",
        "x.spec.missing in x.spec.empty.map(c, c)",
        "x.spec.paused || x.spec.containers == x.spec.init",
        "x.spec.init.filter(c, c.security.privileged).map(c, {c.name: c.image}).size() == 0",
        "x.spec.containers.filter(c, c.ports[0].port == 80).size() == 0",
        "[x.spec.missing, x.spec.os][1] == 'Linux'",
        "[x.spec.missing].join() == '' || !has(x.spec.missing)",
        "{'a': x.spec.os, 'b': x.spec.missing}.a == 'Linux'",
        "has({'a': x.spec.missing}.a)",
        "{'a': x.spec.os}.b == 'Linux'",
        "{'a': x.spec.os, 'a': x.metadata.name}.a == 'Linux'",
        "'a' in ['a'] + x.spec.replicas",
        "has({'a': dyn('in ' + x.spec.os) + x.spec.init}.a)",
        "v.nothing.os == 'Linux'",
        "v.missing == 1",
        "v.nosuch == 1",
        "v == v",
    ];
    let bytes = encode(&[Root::Typed(pod()), Root::Plain(Json::Null)]);
    let record = Record::parse(&bytes).unwrap();
    for (text, result) in expressions.iter().zip(results(&VARIABLE_TEXTS, &expressions, &record)) {
        assert_eq!(result, None, "{text}");
    }
}

/// The result is unknown where the cost of an expression might exceed its limit.
#[test]
fn results_for_large_records_are_unknown() {
    let nested = "x.all(a, x.exists(b, a == b))";
    for (text, elements, is_known) in
        [("x.all(i, i >= 0)", 4000, true), ("x.all(i, i >= 0)", 5000, false), (nested, 16, true), (nested, 100, false)]
    {
        let list: Vec<u32> = (0..elements).collect();
        let bytes = encode(&[Root::Plain(json!(list)), Root::Absent]);
        let record = Record::parse(&bytes).unwrap();
        assert_eq!(results(&[], &[text], &record)[0].is_some(), is_known, "{text} with {elements}");
    }
}

/// With a formula, only the sizes of what an expression reads count.
#[test]
fn large_values_that_nothing_reads_do_not_count() {
    let program = program("x.l.all(a, x.l.exists_one(b, a.name == b.name))");
    let (prefilter, predicate) = Prefilter::for_expression(&program, LIMIT).unwrap();
    for (elements, name_bytes, is_known) in [(100, 10, true), (100, 2_000, false), (500, 10, false)] {
        let element = |i| json!({"name": format!("{i:0name_bytes$}"), "value": "v".repeat(50_000 / elements)});
        let x = json!({"l": (0..elements).map(element).collect::<Vec<_>>(), "other": vec![0; 5_000]});
        let bytes = encode(&[Root::Plain(x)]);
        let (record, arena) = (Record::parse(&bytes).unwrap(), Bump::new());
        let ctx = EvalContext::new(&arena, &NoHost, u64::MAX);
        program.eval(&ctx, &[record.root(0)]);
        assert_eq!(ctx.cost() <= LIMIT, is_known);
        let mut cache = SlotCache::default();
        let mut session = prefilter.session(&record, &mut cache);
        assert_eq!(session.eval(&predicate), is_known.then_some(true), "{elements} names of {name_bytes} bytes");
        assert!((ctx.cost()..2 * ctx.cost()).contains(&session.max_cost(&predicate).unwrap()));
    }
}

/// Measuring follows all paths of a formula, also those that the evaluation never reaches.
#[test]
fn measuring_many_missing_fields_gives_up() {
    let tests: Vec<_> = (0..25).map(|i| format!("e.a{i} == e.b{i}")).collect();
    let program = program(&format!("x.done || x.l.all(e, {})", tests.join(" && ")));
    let (prefilter, predicate) = Prefilter::for_expression(&program, LIMIT).unwrap();
    let is_measured = |len: usize| {
        let bytes = encode(&[Root::Plain(json!({"done": true, "l": vec![json!({}); len]}))]);
        let (record, mut cache) = (Record::parse(&bytes).unwrap(), SlotCache::default());
        prefilter.session(&record, &mut cache).max_cost(&predicate).is_some()
    };
    assert_eq!([6_000, 60_000].map(is_measured), [true, false]);
}

/// A session cannot pause, so it gives up after some work, although each expression is within its limit.
#[test]
fn long_sessions_give_up() {
    let bytes = encode(&[Root::Plain(json!((0..250).collect::<Vec<_>>()))]);
    let record = Record::parse(&bytes).unwrap();
    let (prefilter, predicate) = Prefilter::for_expression(&program("x.all(a, x.exists(b, a == b))"), LIMIT).unwrap();
    let mut cache = SlotCache::default();
    let mut session = prefilter.session(&record, &mut cache);
    let known = (0..100).take_while(|_| session.eval(&predicate) == Some(true)).count();
    assert_eq!(known, (1 << 22) / (250 * 251));
}

/// Evaluates `expression` in one session that no cost limit ends.
fn eval_unlimited(expression: &str, variables: &[(&str, Program)], x: Json, y: Json) -> Option<bool> {
    let (program, mut builder) = (program(expression), Builder::default());
    builder.add_expressions([(&program, &TestInputs(variables) as &dyn Inputs<'_>)], CostBound::UNLIMITED).unwrap();
    let (prefilter, predicates) = builder.build(true).unwrap();
    let bytes = encode(&[Root::Plain(x), Root::Plain(y)]);
    let (record, mut cache) = (Record::parse(&bytes).unwrap(), SlotCache::default());
    prefilter.session(&record, &mut cache).eval(&predicates[0].unwrap())
}

/// The cost counts a variable once, but its code runs in each iteration.
#[test]
fn repeated_work_of_variables_ends_a_session() {
    let numbers = |each: &dyn Fn(u32) -> String| (0..2_000).map(each).collect::<Vec<_>>();
    let (long, short, half) = ("a".repeat(1 << 20), "é".repeat(100), "é".repeat(50));
    for (variable, text, iterations) in [
        ("x.text.contains('b')".to_owned(), &long, 300),
        (format!("x.text.contains('{half}b') || x.text.contains(x.pattern) || x.text.contains('b')"), &short, 50_000),
        ("x.text != x.text".to_owned(), &long, 300),
        ("size(x.text) == 0".to_owned(), &long, 300),
        ("x.text.matches(x.pattern)".to_owned(), &short, 100),
        ("x.empty.matches(x.large) || x.empty.matches(x.other)".to_owned(), &short, 100),
        ("x.empty.matches('a[ab]{999}c') || x.text.matches(x.ascii)".to_owned(), &short, 100),
        ("x.other in x.list".to_owned(), &short, 3_000),
        ("x.other in x.map".to_owned(), &short, 40_000),
        (format!("x.text in [{}]", numbers(&|i| format!("'{i}'")).join(",")), &short, 20_000),
        (numbers(&|i| format!("x.n == {i}")).join(" || "), &short, 40_000),
    ] {
        let (large, other) = (r"\pL".repeat(2_000), r"\pL".repeat(2_001));
        let map: serde_json::Map<_, _> = (0..8).map(|i| (i.to_string(), json!(0))).collect();
        let x = json!({
            "text": text, "pattern": r"\pL{999}1", "n": -1, "empty": "", "large": large, "other": other,
            "list": vec![&large; 200], "map": map, "ascii": "a[ab]{999}c",
        });
        let variables = [("a", program(&variable))];
        let result = |len: usize| eval_unlimited("y.all(e, !v.a)", &variables, x.clone(), json!(vec![0; len]));
        assert_eq!((result(2), result(iterations)), (Some(true), None), "{variable:.40}");
    }
}

#[test]
fn searches_for_skipped_elements_end_a_session() {
    let text = json!("a".repeat(1 << 20));
    let result = |words| eval_unlimited("y.exists(w, x.contains(w))", &[], text.clone(), json!(vec!["b"; words]));
    assert_eq!([2, 300].map(result), [Some(false), None]);
}

#[test]
fn calls_that_double_end_a_session() {
    let bytes = encode(&[Root::Plain(json!([""])), Root::Absent]);
    let result = |levels: u32| {
        let level = |body, i| format!("[string(dyn(a{i}) + dyn(a{i}))].all(a{}, {body})", i + 1);
        let doubled = (0..levels).rev().fold(format!("a{levels} == ''"), level);
        let program = program(&format!("x.all(k, x.all(j, [string(k + j)].all(a0, {doubled})))"));
        let (prefilter, predicate) = Prefilter::for_expression(&program, LIMIT).unwrap();
        let (record, mut cache) = (Record::parse(&bytes).unwrap(), SlotCache::default());
        prefilter.session(&record, &mut cache).eval(&predicate)
    };
    assert_eq!([3, 22].map(result), [Some(true), None]);
}

/// A value of two loops is computed at each read.
#[test]
fn patterns_are_not_searched_in_values_of_two_loops() {
    let bytes = encode(&[Root::Plain(json!(["a", "b"])), Root::Absent]);
    let expressions = [
        "x.all(a, x.all(b, (a + a).matches('^[ab]+$')))",
        "x.all(a, x.all(b, (a + b).lowerAscii() != ''))",
        "x.all(a, x.all(b, (a + b).matches('^[ab]+$')))",
    ];
    assert_eq!(results(&[], &expressions, &Record::parse(&bytes).unwrap()), [Some(true), Some(true), None]);
}

/// Copies of a value must not double its size without a limit.
#[test]
fn values_that_double_are_refused() {
    let doubled = (0..25).rev().fold("true".to_owned(), |body, i| format!("[a{i} + a{i}].all(a{}, {body})", i + 1));
    let program = program(&format!("[x].all(a0, {doubled})"));
    assert!(
        Builder::default()
            .add_expressions([(&program, &RootInputs as &dyn Inputs<'_>)], CostBound::UNLIMITED)
            .is_none()
    );
}

/// Large expressions share the steps that they need beyond their own. Small ones are lowered even after these are used up.
#[test]
fn large_expressions_share_a_budget() {
    let doubled = (0..10).rev().fold("a10.b".to_owned(), |body, i| format!("[a{i}, a{i}].all(a{}, {body})", i + 1));
    let (large, small) = (program(&format!("[x].all(a0, {doubled})")), program("x.b"));
    let mut builder = Builder::default();
    let mut add = |it| builder.add_expressions([(it, &RootInputs as &dyn Inputs<'_>)], CostBound::UNLIMITED).is_some();
    let lowered = (0..1_000).take_while(|_| add(&large)).count();
    assert!((2..1_000).contains(&lowered), "{lowered}");
    assert!(add(&small));
}

/// The elements of different lists have slots of their own.
#[test]
fn slots_belong_to_the_elements_of_one_list() {
    let x = json!({"a": [{"n": 1, "l": [1, 2]}, {"n": 2, "l": [3]}], "b": [{"n": 2, "l": [3]}]});
    let bytes = encode(&[Root::Plain(x), Root::Absent]);
    let record = Record::parse(&bytes).unwrap();
    let expressions = [
        "x.a.exists(e, e.n == 2 && e.l.exists(i, i == 3)) && !x.b.exists(e, e.n == 1)",
        "x.a.all(e, e.l.all(i, i > 0) && e.l.size() < 3) && x.b.all(e, e.l.all(i, i > 0) && e.l.size() < 3)",
        "x.a.all(e, e.l.exists(i, i == e.n))",
        "x.a.exists(e, e.l.exists(i, i == e.n))",
    ];
    assert_eq!(results(&[], &expressions, &record), [Some(true), Some(true), Some(false), Some(true)]);
}

/// Another param record changes only the results that depend on it.
#[test]
fn the_param_record_can_be_replaced() {
    let first = encode(&[Root::Typed(pod()), Root::Absent]);
    let first = Record::parse(&first).unwrap();
    let params = [
        json!({"data": {"most": "2", "prefix": "r.io/", "names": ["a", "b"]}, "limits": [{"n": 1}, {"n": 2}]}),
        json!({"data": {"most": "1", "prefix": "r.io/", "names": ["a"]}, "limits": [{"n": 3}]}),
        json!({"data": {"most": "many", "names": ["b", "a", "c"]}, "limits": []}),
        Json::Null,
    ];
    let expressions = [
        ("x.spec.containers.size() <= int(p.data.most)", [Some(true), Some(false), None, None]),
        ("x.spec.containers.all(c, c.image.startsWith(p.data.prefix))", [Some(true), Some(true), None, None]),
        ("x.spec.containers.all(c, c.name in p.data.names)", [Some(true), Some(false), Some(true), None]),
        (
            "p.limits.exists(l, l.n == 2) || p.limits.exists(l, l.n == 2 && l.n != 3)",
            [Some(true), Some(false), Some(false), None],
        ),
        (
            "x.spec.containers.all(c, p.limits.all(l, l.n > 0 && c.name != '' && l.n < x.spec.replicas))",
            [Some(true), Some(false), Some(true), None],
        ),
        // The same test of an element and the param, in two loops.
        (
            "x.spec.containers.exists(c, c.name == 'b' && p.data.names.exists(n, n == c.name))",
            [Some(true), Some(false), Some(true), None],
        ),
        ("x.spec.containers.all(c, p.data.names.exists(n, n == c.name))", [Some(true), Some(false), Some(true), None]),
        ("x.spec.replicas == 3", [Some(true); 4]),
        ("p.data.most.upperAscii() + x.spec.os == '1Linux'", [Some(false), Some(true), Some(false), None]),
        ("x.spec.containers.exists(c, c.name + p.data.most == 'b2')", [Some(true), Some(false), Some(false), None]),
        (
            "p.data.names.exists(n, 'b'.matches(n) && x.spec.containers[1].name.matches(n))",
            [Some(true), Some(false), Some(true), None],
        ),
        ("x.spec.containers[0].name.matches(p.data.names[0])", [Some(true), Some(true), Some(false), None]),
        ("p.data.names.exists(n, n.upperAscii() == 'B')", [Some(true), Some(false), Some(true), None]),
    ];
    // Twice, so that there is something to share.
    let expressions = [expressions, expressions].concat();
    let programs: Vec<Program> = expressions.iter().map(|(text, _)| program(text)).collect();
    let params = params.map(|param| encode(&[Root::Plain(param)]));
    for share in [true, false] {
        let (prefilter, predicates) = compile(&programs, &TestInputs(&[]), NO_VARIABLES, share);
        let mut cache = SlotCache::default();
        let mut session = prefilter.session(&first, &mut cache);
        for param in [0, 1, 2, 3, 0, 1] {
            session.set_param_record(Record::parse(&params[param]).unwrap());
            for (predicate, (text, results)) in predicates.iter().zip(&expressions) {
                assert_eq!(session.eval(&predicate.unwrap()), results[param], "{text} with param {param}");
            }
        }
    }
}

/// A loop that several expressions have runs once.
#[test]
fn equal_loops_are_shared() {
    let bytes = encode(&[Root::Typed(json!([{"name": "a"}, {"name": "b"}])), Root::Absent]);
    let record = Record::parse(&bytes).unwrap();
    let programs = [1, 5, 9].map(|most| program(&format!("x.all(e, has(e.name)) && size(x) != {most}")));
    let [shared, unshared] = [true, false].map(|share| {
        let (prefilter, predicates) = compile(&programs, &TestInputs(&[]), NO_VARIABLES, share);
        let mut cache = SlotCache::default();
        let mut session = prefilter.session(&record, &mut cache);
        predicates.iter().for_each(|predicate| assert_eq!(session.eval(&predicate.unwrap()), Some(true)));
        session.iterations()
    });
    assert_eq!((shared, unshared), (2, 3 * 2));
}

/// The former names still compile.
#[test]
#[allow(deprecated, reason = "these are the old names")]
fn former_names_work() {
    use crate::screen::{Bound, Builder, Check, Computed, Condition, Inputs, Look, Memory, Screen};

    let bytes = encode(&[Root::Typed(pod()), Root::Plain(Json::Null)]);
    let record = Record::parse(&bytes).unwrap();
    let program = program("x.spec.replicas == 3");
    let (screen, check): (Screen, Check) = Screen::of(&program, LIMIT).unwrap();
    let mut memory = Memory::default();
    let mut look: Look<'_> = screen.look(&record, &mut memory);
    assert_eq!((look.at(&check), look.rounds()), (Some(true), 0));
    look.beside(Record::parse(&bytes).unwrap());

    let mut builder = Builder::default();
    let there: Condition = builder.is_there(0);
    assert_eq!(builder.add_condition(there), Some(0));
    let computed = Computed { slot: 2, programs: &[], times: 0 };
    let bound = Bound::new(computed, std::iter::once(&program), LIMIT).unwrap();
    assert_eq!(builder.add([(&program, &TestInputs(&[]) as &dyn Inputs<'_>)], bound), Some(1));
    assert_eq!(builder.finish(true).unwrap().1.len(), 2);
    assert!(matches!(Input::Second, Input::ParamRecord));
    assert!(matches!(Input::Texts(Vec::new()), Input::StringMap(_)));
}
