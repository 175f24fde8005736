package timezone

import (
	"encoding/binary"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/celgate/celgate/go/internal/bounded/boundedtest"
	"github.com/celgate/celgate/go/internal/wire"
)

// An answer holds for all of its period, also where Go's own bounds are rough.
func TestPeriods(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, name := range []string{
		"UTC", "Local", "Europe/Berlin", "America/Santiago", "Africa/Casablanca", "Asia/Kolkata", "Pacific/Apia", "America/Nuuk",
		"Australia/Lord_Howe",
	} {
		location, err := load(name)
		if err != nil {
			t.Fatal(err)
		}
		for range 3000 {
			// Years 1 to 9999, mostly around ours.
			asked := random.Int64N(315_537_897_600) - 62_135_596_800
			if random.IntN(2) == 0 {
				asked = random.Int64N(8_000_000_000) - 4_000_000_000
			}
			data, _ := appendPeriod(nil, location, asked)
			start, end := int64(binary.LittleEndian.Uint64(data)), int64(binary.LittleEndian.Uint64(data[8:]))
			if asked < start || asked >= end {
				t.Fatalf("%s: %d is not between %d and %d", name, asked, start, end)
			}
			offset := int(int32(binary.LittleEndian.Uint32(data[16:])))
			low, high := max(start, -62_135_596_800), min(end, 253_402_300_800)
			for _, at := range []int64{low, low + random.Int64N(high-low), high - 1} {
				if _, want := time.Unix(at, 0).In(location).Zone(); offset != want {
					t.Fatalf("%s at %d: %d, not %d, by the answer for %d", name, at, offset, want, asked)
				}
			}
		}
	}
}

func TestCacheOfZonesHasNoCliff(t *testing.T) {
	spelling := func(key int) string {
		return "Europe/" + strings.Repeat("./", key/40) + strings.Repeat("/", key%40) + "Berlin"
	}
	if _, err := time.LoadLocation(spelling(1)); err != nil {
		t.Skipf("zones are not read from a directory, so each has one spelling: %v", err)
	}
	locations.DeleteFunc(func(*zone) bool { return true })
	last := map[int]*time.Location{}
	boundedtest.CheckNoCliff(t, locations.Limit/locationBytes, func(key int) bool {
		location, err := load(spelling(key))
		if err != nil {
			t.Fatal(err)
		}
		before := last[key]
		last[key] = location
		return location == before
	})
}

func TestUnknownZonesAreGosErrors(t *testing.T) {
	for _, name := range []string{"Nowhere/City", "../etc", "/etc/localtime"} {
		_, err := time.LoadLocation(name)
		if err == nil {
			t.Fatalf("%q is a time zone", name)
		}
		var got, want wire.Answers
		Answer(&got, 7, name, 0)
		want.Add(7, wire.Failed, []byte(err.Error()))
		if string(got.Bytes()) != string(want.Bytes()) {
			t.Errorf("%q: %q, not %q", name, got.Bytes(), want.Bytes())
		}
	}
}
