package pull

import (
	"net"
	"net/http"
	"testing"
)

func TestAnswerWithoutStatusLineLacksTLS(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		if connection, err := listener.Accept(); err == nil {
			defer connection.Close()
			_, _ = connection.Read(make([]byte, 1<<16))
			_, _ = connection.Write([]byte("<!DOCTYPE HTML>"))
		}
	}()
	if _, err := http.Get("https://" + listener.Addr().String()); !lacksTLS(err) {
		t.Errorf("the error %v is not taken for a lack of TLS", err)
	}
}
