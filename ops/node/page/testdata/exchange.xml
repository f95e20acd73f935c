<?xml version="1.0" encoding="UTF-8"?>
<!-- A SIPp scenario: an exchange behind a proxy, which both demand a login. Number 200 answers, 180
rings for ever, 181 answers as the call is cancelled, 4081 rings and times out, and any other number
is the status code of its refusal. The test replaces the words in capitals. -->
<scenario name="exchange">
  <recv request="OPTIONS" optional="true" next="options"/>
  <recv request="REGISTER" optional="true" next="register"/>
  <recv request="INVITE"/>
  <send><![CDATA[SIP/2.0 407 Proxy Authentication Required
    Proxy-Authenticate: Digest realm="edge", nonce="n[call_number]"
    HEADERS]]></send>
  <recv request="ACK"/>
  <recv request="INVITE">
    <action><ereg regexp="edge" search_in="hdr" header="Proxy-Authorization:" check_it="true" assign_to="line"/></action>
  </recv>
  <send>CHALLENGE</send>
  <recv request="ACK"/>
  <recv request="INVITE" rrs="true">
    <action>
      <verifyauth assign_to="valid" username="hotline" password="p ss"/>
      <ereg regexp="^INVITE sip:([^@]*)" search_in="msg" assign_to="line,number"/>
      <ereg regexp="^INVITE sip:200" search_in="msg" assign_to="answers"/>
      <ereg regexp="^INVITE sip:18" search_in="msg" assign_to="rings"/>
      <ereg regexp="^INVITE sip:181" search_in="msg" assign_to="crosses"/>
      <ereg regexp="^INVITE sip:403" search_in="msg" assign_to="n403"/>
      <ereg regexp="^INVITE sip:408" search_in="msg" assign_to="n408"/>
      <ereg regexp="^INVITE sip:4081" search_in="msg" assign_to="ringsFirst"/>
      <ereg regexp="^INVITE sip:486" search_in="msg" assign_to="n486"/>
      <ereg regexp="^INVITE sip:603" search_in="msg" assign_to="n603"/>
      <ereg regexp="[A-Z].*@" search_in="hdr" header="From:" assign_to="from"/>
      <ereg regexp="[0-9]+" search_in="hdr" header="CSeq:" assign_to="sequence"/>
    </action>
  </recv>
  <nop test="valid" next="valid"/>
  <nop><action><log message="wrong password"/></action></nop>
  <send next="refused">CHALLENGE</send>

  <label id="valid"/>
  <nop><action><log message="call [$number] [$from]"/></action></nop>
  <nop test="answers" next="answer"/>
  <nop test="rings" next="ring"/>
  <nop test="n403" next="403"/>
  <nop test="ringsFirst" next="4081"/>
  <nop test="n408" next="408"/>
  <nop test="n486" next="486"/>
  <nop test="n603" next="603"/>
  <send next="refused"><![CDATA[SIP/2.0 404 Not Found
    HEADERS]]></send>
  <label id="403"/>
  <send next="refused"><![CDATA[SIP/2.0 403 Forbidden
    HEADERS]]></send>
  <label id="4081"/>
  <send><![CDATA[SIP/2.0 180 Ringing
    HEADERS]]></send>
  <pause milliseconds="500"/>
  <label id="408"/>
  <send next="refused"><![CDATA[SIP/2.0 408 Request Timeout
    HEADERS]]></send>
  <label id="486"/>
  <send next="refused"><![CDATA[SIP/2.0 486 Busy Here
    HEADERS]]></send>
  <label id="603"/>
  <send next="refused"><![CDATA[SIP/2.0 603 Decline
    HEADERS]]></send>
  <label id="refused"/>
  <recv request="ACK" next="end"/>

  <label id="ring"/>
  <send><![CDATA[SIP/2.0 180 Ringing
    HEADERS]]></send>
  <recv request="CANCEL"><action><log message="cancel [$number]"/></action></recv>
  <send test="crosses" next="answer"><![CDATA[SIP/2.0 200 OK
    HEADERS]]></send>
  <send next="refused"><![CDATA[SIP/2.0 487 Request Terminated
    [last_Via:]
    [last_From:]
    [last_To:];tag=1
    [last_Call-ID:]
    CSeq: [$sequence] INVITE
    Content-Length: 0]]></send>

  <label id="answer"/>
  <send><![CDATA[SIP/2.0 200 OK
    [last_Via:]
    [last_From:]
    [last_To:];tag=1
    [last_Call-ID:]
    CSeq: [$sequence] INVITE
    Contact: <sip:officer@192.0.2.1>
    Content-Type: application/sdp
    Content-Length: [len]

    v=0
    o=- 1 1 IN IP4 127.0.0.1
    s=-
    c=IN IP4 127.0.0.1
    t=0 0
    m=audio AUDIO_PORT RTP/AVP 0
  ]]></send>
  <recv request="ACK"/>
  <recv request="BYE"><action><log message="bye [$number]"/></action></recv>
  <send next="end"><![CDATA[SIP/2.0 200 OK
    HEADERS]]></send>

  <label id="options"/>
  <send><![CDATA[SIP/2.0 200 OK
    HEADERS]]></send>
  <recv request="REGISTER"><action><ereg regexp="REGISTER" search_in="msg" assign_to="probes"/></action></recv>
  <label id="register"/>
  <send>CHALLENGE</send>
  <recv request="REGISTER">
    <action><verifyauth assign_to="registers" username="hotline" password="p ss"/></action>
  </recv>
  <nop test="registers" next="login"/>
  <nop><action><log message="wrong password"/></action></nop>
  <send next="end">CHALLENGE</send>
  <label id="login"/>
  <nop condexec="probes"><action><log message="login"/></action></nop>
  <send><![CDATA[SIP/2.0 200 OK
    HEADERS]]></send>

  <label id="end"/>
  <Reference variables="line"/>
</scenario>
