// Command image writes celgate's two images as OCI archives:
//
//	image command --version=0.2.0 --licenses=FILE --output=ARCHIVE PROGRAM...
//	image server --version=v1.37.3+celgate.0.2.0 --licenses=FILE --output=ARCHIVE DIRECTORY...
//
// Each PROGRAM is the command celgate for one architecture. Each DIRECTORY has kube-apiserver and kube-log-runner for one
// architecture. The programs are static, so the images need no base image, no daemon and no registry. The same input and
// the same SOURCE_DATE_EPOCH give the same archive.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strconv"
	"time"
)

const usage = `usage: image command --version=VERSION --licenses=FILE --output=ARCHIVE PROGRAM...
       image server --version=VERSION --licenses=FILE --output=ARCHIVE DIRECTORY [DIRECTORY]`

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintf(os.Stderr, "image: %v\n", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) == 0 {
		return errors.New(usage)
	}
	describe, known := map[string]func(version string, licenses []byte, inputs []string) (*archive, error){
		"command": commandArchive,
		"server":  serverArchive,
	}[args[0]]
	flags := flag.NewFlagSet("image", flag.ContinueOnError)
	version := flags.String("version", "", "the version that the program reports")
	licensesPath := flags.String("licenses", "", "the `file` with the licences of the program")
	output := flags.String("output", "", "the `archive` to write")
	if err := flags.Parse(args[1:]); err != nil {
		return err
	}
	if !known || *version == "" || *licensesPath == "" || *output == "" || flags.NArg() == 0 {
		return errors.New(usage)
	}

	created, err := sourceDate()
	if err != nil {
		return err
	}
	licenses, err := os.ReadFile(*licensesPath)
	if err != nil {
		return err
	}
	a, err := describe(*version, licenses, flags.Args())
	if err != nil {
		return err
	}
	if err := a.write(*output, created); err != nil {
		return fmt.Errorf("writing %s: %w", *output, err)
	}
	return nil
}

// sourceDate returns the time of the images and of their files.
func sourceDate() (time.Time, error) {
	text := os.Getenv("SOURCE_DATE_EPOCH")
	if text == "" {
		return time.Unix(0, 0).UTC(), nil
	}
	seconds, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return time.Time{}, fmt.Errorf("SOURCE_DATE_EPOCH is %q, but must be a number of seconds", text)
	}
	return time.Unix(seconds, 0).UTC(), nil
}
