# One upstream with the settings of a row.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - name: @ROW@
    endpoints: [@SERVERS@]
    @SETTINGS@
routes:
  - { name: @ROW@, match: { path: /** }, to: @ROW@ }
