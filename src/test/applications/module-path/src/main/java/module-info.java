module app {
  requires io.balsa;
}
