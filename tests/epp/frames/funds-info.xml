<?xml version="1.0" encoding="UTF-8" standalone="no"?>
<epp xmlns="urn:ietf:params:xml:ns:epp-1.0">
  <command>
    <info>
      <funds:info xmlns:funds="https://namingo.org/epp/funds-1.0"/>
    </info>
    <clTRID>ABC-12345</clTRID>
  </command>
</epp>
