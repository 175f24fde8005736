// Makes calls of every kind from threads with small stacks, with input at the limits of docs/reference/limits.md and beyond them.
// The results must not depend on the stack.
#define _POSIX_C_SOURCE 200809L
#include <pthread.h>

#include "celgate.h"

#include "common.h"

// The threads run one after another. Everything large is static, as their stacks are small.
static char text[1 << 20];
static size_t text_len;
static uint8_t record[2 << 20], out[1 << 20];
static size_t record_len, out_len;

static void add(const char *part) {
    CHECK(text_len + strlen(part) < sizeof text);
    strcpy(text + text_len, part);
    text_len += strlen(part);
}

static void repeat(const char *part, int times) {
    for (int i = 0; i < times; i++) add(part);
}

static void number(int n) {
    char digits[8];
    snprintf(digits, sizeof digits, "%d", n);
    add(digits);
}

static void nest(const char *open, int times, const char *inner, const char *close) {
    repeat(open, times);
    add(inner);
    repeat(close, times);
}

// Writes a record. Each of its roots is a list or a map that has another one inside, and so on.
static void deep_record(uint32_t roots, uint32_t levels, uint8_t tag) {
    uint32_t width = tag == MAP_CELL ? 2 : 1, cells = roots + roots * levels * width;
    CHECK(16 + 16 * (size_t)cells + 1 <= sizeof record);
    memcpy(record, "CGR1", 4);
    put32(record + 4, cells);
    put32(record + 8, 1);
    put32(record + 12, roots);
    for (uint32_t root = 0; root < roots; root++) {
        uint32_t at = root;
        for (uint32_t level = 0; level < levels; level++) {
            uint32_t child = roots + (level * roots + root) * width;
            put_cell(record + 16 + 16 * at, tag, 1, child);
            if (tag == MAP_CELL) put_cell(record + 16 + 16 * child, STRING_CELL, 1, 0);
            at = child + width - 1;
        }
        put_cell(record + 16 + 16 * at, INT_CELL, 0, 1);
    }
    record_len = 16 + 16 * (size_t)cells;
    record[record_len++] = 'a';
}

// The results of one thread: for each call its status and a hash of its output.
struct results {
    size_t stack, count;
    struct result {
        const char *call;
        celgate_status status;
        uint64_t hash;
    } calls[4096];
};
static struct results *results;

static celgate_status result(const char *call, celgate_status status) {
    uint64_t hash = 14695981039346656037u;
    for (size_t i = 0; i < out_len && i < sizeof out; i++) hash = (hash ^ out[i]) * 1099511628211u;
    CHECK(results->count < sizeof results->calls / sizeof *results->calls);
    results->calls[results->count++] = (struct result){call, status, hash};
    return status;
}

#define INPUT (const uint8_t *)text, text_len
#define OUTPUT out, sizeof out, &out_len

static struct celgate_scratch *scratch;

// Compiles the text and evaluates it over the record.
static void expression(const char *name, const struct celgate_environment *environment) {
    struct celgate_expression *made = NULL;
    if (result(name, celgate_expression_new(environment, INPUT, &made, OUTPUT)) == CELGATE_STATUS_OK) {
        result(name, celgate_expression_evaluate(made, scratch, record, record_len, NULL, 0, 1000000000, OUTPUT));
        celgate_scratch_reset(scratch);
        result(name, celgate_expression_projections(made, OUTPUT));
    }
    celgate_expression_free(made);
    text_len = 0;
}

static void expressions(void) {
    static const char declared[] = "{\"variables\":[{\"name\":\"a\",\"type\":\"dyn\"},{\"name\":\"b\",\"type\":\"dyn\"}]}";
    // What is repeated before and after `a`, or before and after `a == b`.
    static const char *const forms[][2] = {
        {"(", ")"}, {"[", "]"}, {"{1: ", "}"}, {"-", ""}, {"-(", ")"}, {"1 + ", ""}, {"", " + 1"}, {"", ".a"}, {"", "[0]"}, {"", ".?a"}, {"a[", "]"},
        {"string(", ")"}, {"optional.of(", ")"}, {"[1].map(x, ", ")"}, {"[1].map(x, true, ", ")"}, {"optional.of(1).optMap(x, ", ")"},
        {"[", "].map(x, x)"}, {"[", "].flatten()"}, {"'%s'.format([", "])"}, {"google.protobuf.ListValue{values: [", "]}"},
        {"google.protobuf.Value{list_value: [", "]}"},
    }, *const conditions[][2] = {
        {"!", ""}, {"!(", ")"}, {"true || ", ""}, {"a == b ? false : ", ""}, {"(a != b ? true : ", ")"}, {"[1].all(x, ", ")"}, {"[1].exists_one(x, ", ")"},
        {"a != b || (a == b && ", ")"}, {"a != b || a != b || a != b || (a == b && a == b && a == b && ![1].all(x, ", "))"},
    };
    static const int depths[] = {83, 249, 2000};
    struct celgate_environment *environment = NULL;
    add(declared);
    CHECK(celgate_environment_new(INPUT, &environment, OUTPUT) == CELGATE_STATUS_OK);
    text_len = 0;
    deep_record(2, 3, MAP_CELL);
    for (size_t depth = 0; depth < sizeof depths / sizeof *depths; depth++) {
        for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
            nest(forms[i][0], depths[depth], "a", forms[i][1]);
            expression(forms[i][0], environment);
        }
        for (size_t i = 0; i < sizeof conditions / sizeof *conditions; i++) {
            nest(conditions[i][0], depths[depth], "a == b", conditions[i][1]);
            expression(conditions[i][0], environment);
        }
    }
    // Values of the greatest depth that a record may have, and of a greater one.
    static const char *const uses[] = {"a", "a == b", "a in [b]", "[a, b].distinct()", "'%s'.format([a])", "google.protobuf.Value{list_value: [a]}"};
    for (size_t i = 0; i < sizeof uses / sizeof *uses; i++) {
        for (uint32_t levels = 900; levels < 20000; levels += 9099) {
            deep_record(2, levels, i % 2 ? LIST_CELL : MAP_CELL);
            add(uses[i]);
            expression(uses[i], environment);
        }
    }
    celgate_environment_free(environment);
}

#define META(kind) "{\"apiVersion\":\"admissionregistration.k8s.io/v1\",\"kind\":\"" kind "\",\"metadata\":{\"name\":\"deep\"},"
#define SPEC "\"matchConstraints\":{\"resourceRules\":[{\"apiGroups\":[\"*\"],\"apiVersions\":[\"*\"],\"operations\":[\"*\"],\"resources\":[\"*\"]}]}"

// Reads the text as a policy, and decides the record with it.
static void policy(const char *name) {
    static const char binding_json[] = META("ValidatingAdmissionPolicyBinding") "\"spec\":{\"policyName\":\"deep\",\"validationActions\":[\"Deny\"]}}";
    struct celgate_policy *made = NULL;
    struct celgate_binding *binding = NULL;
    struct celgate_engine *engine = NULL;
    struct celgate_plan *plan = NULL;
    struct celgate_result decision = {0, 0};
    result(name, celgate_object_read(INPUT, OUTPUT));
    celgate_status status = result(name, celgate_policy_new(INPUT, &made, OUTPUT));
    text_len = 0;
    if (status != CELGATE_STATUS_OK) return;
    CHECK(celgate_binding_new((const uint8_t *)binding_json, strlen(binding_json), &binding, OUTPUT) == CELGATE_STATUS_OK);
    const struct celgate_binding *bindings[] = {binding};
    struct celgate_hook hook = {made, 0, 1, CELGATE_NONE, 0, 0, 0};
    CHECK(celgate_engine_new(&hook, 1, bindings, 1, NULL, 0, &engine, OUTPUT) == CELGATE_STATUS_OK);
    celgate_policy_free(made);
    celgate_binding_free(binding);
    result(name, celgate_plan_new(engine, (const uint8_t *)key_json, strlen(key_json), &plan, OUTPUT));
    celgate_engine_free(engine);
    status = celgate_plan_evaluate(plan, scratch, record, record_len, NULL, 0, NULL, 0, out, 1, &decision);
    out_len = 0;
    result(name, status);
    if (status == CELGATE_STATUS_BUFFER_TOO_SMALL) result(name, celgate_scratch_result(scratch, OUTPUT));
    celgate_scratch_reset(scratch);
    celgate_plan_free(plan);
}

static void variable(int i) {
    add(i ? ",{\"name\":\"v" : "{\"name\":\"v");
    number(i);
    add("\",\"expression\":\"");
}

static void policies(void) {
    // All seven roots are maps of the greatest depth.
    deep_record(7, 4000, MAP_CELL);

    // The deepest expressions: a balanced tree of conditions at each of 240 levels. Between two of them are variables
    // that read each other.
    static const char wide[] = "c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||"
                               "c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||c||!l.all(x,";
    for (int variables = 1200; variables < 3000; variables += 1000) {
        add(META("ValidatingAdmissionPolicy") "\"spec\":{" SPEC ",\"variables\":[");
        for (int i = 0; i < variables; i++) {
            variable(i);
            if (i == 0) {
                add("[false].exists(c, [[1]].exists(l, ");
                nest(wide, 240, "object == oldObject", ")");
                add("))\"}");
            } else {
                add("variables.v");
                number(i - 1);
                add("\"}");
            }
        }
        add("],\"validations\":[{\"expression\":\"[false].exists(c, [[1]].exists(l, ");
        repeat(wide, 240);
        add("variables.v");
        number(variables - 1);
        repeat(")", 240);
        add("))\"}]}}");
        policy("variables that read each other");
    }

    // Types: each variable nests the previous one 245 times. The list has 20,000 elements whose types must agree.
    add(META("ValidatingAdmissionPolicy") "\"spec\":{" SPEC ",\"variables\":[");
    for (int i = 0; i < 17; i++) {
        variable(i);
        repeat("[", 245);
        if (i) add("variables.v"), number(i - 1);
        repeat("]", 245);
        add("\"}");
    }
    add("],\"validations\":[{\"expression\":\"variables.v15 == variables.v15\"},{\"expression\":\"[[],");
    repeat("[[]],", 19900);
    add("variables.v15] == []\"}]}}");
    policy("types");

    // A constant pattern, and fields that nobody knows.
    add(META("ValidatingAdmissionPolicy") "\"spec\":{" SPEC ",\"validations\":[{\"expression\":\"'ab'.matches('");
    nest("(?:", 490, "a", "b)?");
    add("')\"}]}}");
    policy("pattern");
    for (int depth = 9000; depth < 12000; depth += 2000) {
        add(META("ValidatingAdmissionPolicy") "\"unknown\":");
        nest("[", depth, "", "]");
        add(",\"spec\":{" SPEC ",\"validations\":[{\"expression\":\"object != oldObject\",\"messageExpression\":\"'%s'.format([object])\"}]}}");
        policy("unknown field");
    }
}

static void schemas(void) {
    for (int depth = 20; depth < 100; depth += 20) {
        add("{\"policy\":{\"spec\":{\"validations\":[{\"expression\":\"object");
        repeat(".a", depth);
        add(" == 'x'\"}]}},\"types\":[{\"kind\":{\"group\":\"\",\"version\":\"v1\",\"kind\":\"Deep\"},\"schema\":");
        nest("{\"type\":\"object\",\"properties\":{\"a\":", depth, "{\"type\":\"integer\"}", "}}");
        add("}]}");
        result("schema", celgate_type_check(INPUT, OUTPUT));
        text_len = 0;
    }
}

static void webhooks_and_params(void) {
    struct celgate_webhook *webhook = NULL;
    struct celgate_engine *engine = NULL;
    struct celgate_params *params = NULL;
    add("{\"name\":\"w\",\"matchConditions\":[{\"name\":\"deep\",\"expression\":\"");
    nest("!(", 249, "object == oldObject", ")");
    add("\"}]}");
    CHECK(result("webhook", celgate_webhook_new(INPUT, &webhook, OUTPUT)) == CELGATE_STATUS_OK);
    const struct celgate_webhook *webhooks[] = {webhook};
    CHECK(celgate_engine_of_webhooks(webhooks, 1, &engine, OUTPUT) == CELGATE_STATUS_OK);
    celgate_webhook_free(webhook);
    celgate_engine_free(engine);

    // A batch with one param: put, no namespace, the name "p", a record.
    deep_record(1, 9999, MAP_CELL);
    memmove(record + 21, record, record_len);
    put32(record, 1), put32(record + 4, 0), put32(record + 8, 0), put32(record + 12, 1), put32(record + 17, (uint32_t)record_len);
    record[16] = 'p';
    CHECK(result("params", celgate_params_new(NULL, record, record_len + 21, &params, OUTPUT)) == CELGATE_STATUS_OK);
    celgate_params_free(params);
    text_len = 0;
}

static void *run(void *arg) {
    results = arg;
    CHECK(celgate_scratch_new(&scratch) == CELGATE_STATUS_OK);
    expressions();
    policies();
    schemas();
    webhooks_and_params();
    celgate_scratch_free(scratch);
    (void)celgate_read_totals();
    return NULL;
}

int main(void) {
    // What threads have with glibc and with musl, and the least that glibc allows.
    static struct results all[] = {{.stack = 8 << 20}, {.stack = 128 << 10}, {.stack = 16 << 10}};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        pthread_attr_t attributes;
        pthread_t thread;
        fprintf(stderr, "with %zu KiB of stack\n", all[i].stack >> 10);
        CHECK(pthread_attr_init(&attributes) == 0 && pthread_attr_setstacksize(&attributes, all[i].stack) == 0);
        CHECK(pthread_create(&thread, &attributes, run, &all[i]) == 0 && pthread_join(thread, NULL) == 0);
        CHECK(all[i].count == all[0].count);
        for (size_t call = 0; call < all[i].count; call++) {
            const struct result *expected = &all[0].calls[call], *actual = &all[i].calls[call];
            if (actual->status != expected->status || actual->hash != expected->hash) {
                fprintf(stderr, "%s: status %d, expected %d, or another output\n", actual->call, actual->status, expected->status);
                return 1;
            }
        }
    }
    printf("%zu calls with each of 3 stacks\n", all[0].count);
    puts("1 passed, 0 failed");
    return 0;
}
