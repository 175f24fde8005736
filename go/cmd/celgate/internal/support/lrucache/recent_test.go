package lrucache

import "testing"

func TestOldResultsMakeRoom(t *testing.T) {
	c := New[string](3000)
	for _, input := range []string{"used", "old", "repeated", "repeated", "new"} {
		c.Add([]byte(input), input, 1000-overhead)
		c.Get([]byte("used"))
	}
	c.Add([]byte("large"), "large", 2000)
	for input, want := range map[string]string{"used": "used", "repeated": "repeated", "new": "new", "old": "", "large": ""} {
		if got, ok := c.Get([]byte(input)); got != want || ok != (want != "") {
			t.Errorf("%s: got %q and %t, want %q", input, got, ok, want)
		}
	}
}
