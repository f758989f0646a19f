<?xml version="1.0" encoding="UTF-8"?>
<rde:deposit type="FULL" id="1"
  xmlns:rde="urn:ietf:params:xml:ns:rde-1.0"
  xmlns:hd="urn:ietf:params:xml:ns:rdeHeader-1.0"
  xmlns:d="urn:ietf:params:xml:ns:rdeDomain-1.0"
  xmlns:h="urn:ietf:params:xml:ns:rdeHost-1.0"
  xmlns:c="urn:ietf:params:xml:ns:rdeContact-1.0"
  xmlns:r="urn:ietf:params:xml:ns:rdeRegistrar-1.0"
  xmlns:i="urn:ietf:params:xml:ns:rdeIDN-1.0"
  xmlns:n="urn:ietf:params:xml:ns:rdeNNDN-1.0"
  xmlns:e="urn:ietf:params:xml:ns:rdeEppParams-1.0"
  xmlns:p="urn:ietf:params:xml:ns:rdePolicy-1.0"
  xmlns:domain="urn:ietf:params:xml:ns:domain-1.0"
  xmlns:contact="urn:ietf:params:xml:ns:contact-1.0"
  xmlns:s="urn:ietf:params:xml:ns:secDNS-1.1"
  xmlns:epp="urn:ietf:params:xml:ns:epp-1.0"
>
<rde:watermark>2026-01-01T00:00:00Z</rde:watermark>
<rde:rdeMenu>
<rde:version>1.0</rde:version>
<rde:objURI>urn:ietf:params:xml:ns:rdeDomain-1.0</rde:objURI>
<rde:objURI>urn:ietf:params:xml:ns:rdeHost-1.0</rde:objURI>
<rde:objURI>urn:ietf:params:xml:ns:rdeContact-1.0</rde:objURI>
<rde:objURI>urn:ietf:params:xml:ns:rdeRegistrar-1.0</rde:objURI>
<rde:objURI>urn:ietf:params:xml:ns:rdeIDN-1.0</rde:objURI>
<rde:objURI>urn:ietf:params:xml:ns:rdeNNDN-1.0</rde:objURI>
<rde:objURI>urn:ietf:params:xml:ns:rdeEppParams-1.0</rde:objURI>
</rde:rdeMenu>
<rde:contents>
<d:domain>
<d:name>one.test</d:name>
<d:roid>D1-TEST</d:roid>
<d:status s="ok"/>
<d:rgpStatus s="addPeriod"/>
<d:registrant>ada</d:registrant>
<d:contact type="tech">ada</d:contact>
<d:ns>
<domain:hostObj>ns1.one.test</domain:hostObj>
</d:ns>
<d:clID>alpha</d:clID>
<d:crRr client="ann">alpha</d:crRr>
<d:crDate>2025-01-01T00:00:00Z</d:crDate>
<d:exDate>2027-01-01T00:00:00.0+01:00</d:exDate>
<d:upRr>alpha</d:upRr>
<d:upDate>2025-01-01T00:00:00Z</d:upDate>
<d:secDNS>
<s:maxSigLife>60</s:maxSigLife>
<s:dsData>
<s:keyTag>1</s:keyTag>
<s:alg>15</s:alg>
<s:digestType>2</s:digestType>
<s:digest>AB01</s:digest>
</s:dsData>
</d:secDNS>
<d:trDate>2025-01-01T00:00:00Z</d:trDate>
<d:trnData>
<d:trStatus>pending</d:trStatus>
<d:reRr>alpha</d:reRr>
<d:reDate>2025-01-01T00:00:00Z</d:reDate>
<d:acRr>alpha</d:acRr>
<d:acDate>2025-01-01T00:00:00Z</d:acDate>
</d:trnData>
</d:domain>
<d:domain>
<d:name>two.test</d:name>
<d:roid>D2-TEST</d:roid>
<d:uName>two.test</d:uName>
<d:idnTableId>de</d:idnTableId>
<d:status s="pendingDelete" lang="en">deleted</d:status>
<d:registrant>ada</d:registrant>
<d:clID>alpha</d:clID>
<d:crDate>2025-01-01T00:00:00Z</d:crDate>
<d:exDate>2025-06-01T00:00:00Z</d:exDate>
<d:secDNS>
<s:keyData>
<s:flags>257</s:flags>
<s:protocol>3</s:protocol>
<s:alg>15</s:alg>
<s:pubKey>AAAA</s:pubKey>
</s:keyData>
</d:secDNS>
</d:domain>
<h:host>
<h:name>ns1.one.test</h:name>
<h:roid>H1-TEST</h:roid>
<h:status s="linked"/>
<h:addr ip="v4">192.0.2.1</h:addr>
<h:clID>alpha</h:clID>
<h:crDate>2025-01-01T00:00:00Z</h:crDate>
</h:host>
<c:contact>
<c:id>ada</c:id>
<c:roid>C1-TEST</c:roid>
<c:status s="ok"/>
<c:postalInfo type="int">
<contact:name>Ada</contact:name>
<contact:org>Example</contact:org>
<contact:addr>
<contact:street>1 Road</contact:street>
<contact:city>Riga</contact:city>
<contact:sp>Riga</contact:sp>
<contact:pc>1000</contact:pc>
<contact:cc>LV</contact:cc>
</contact:addr>
</c:postalInfo>
<c:voice x="1">+371.25550000</c:voice>
<c:email>ada@example.com</c:email>
<c:clID>alpha</c:clID>
<c:disclose flag="0">
<contact:name type="int"/>
<contact:email/>
</c:disclose>
</c:contact>
<r:registrar>
<r:id>alpha</r:id>
<r:name>Alpha</r:name>
<r:gurid>9995</r:gurid>
<r:status>ok</r:status>
<r:postalInfo type="loc">
<r:addr>
<r:city>Riga</r:city>
<r:cc>LV</r:cc>
</r:addr>
</r:postalInfo>
<r:fax>+371.25550001</r:fax>
<r:url>https://alpha.example/</r:url>
<r:whoisInfo>
<r:name>whois.alpha.example</r:name>
</r:whoisInfo>
</r:registrar>
<i:idnTableRef id="de">
<i:url>https://nic.example/de.xml</i:url>
<i:urlPolicy>https://nic.example/</i:urlPolicy>
</i:idnTableRef>
<n:NNDN>
<n:aName>nic.test</n:aName>
<n:nameState>withheld</n:nameState>
<n:crDate>2025-01-01T00:00:00Z</n:crDate>
</n:NNDN>
<e:eppParams>
<e:version>1.0</e:version>
<e:lang>en</e:lang>
<e:objURI>urn:ietf:params:xml:ns:domain-1.0</e:objURI>
<e:objURI>urn:ietf:params:xml:ns:host-1.0</e:objURI>
<e:objURI>urn:ietf:params:xml:ns:contact-1.0</e:objURI>
<e:svcExtension>
<epp:extURI>urn:ietf:params:xml:ns:secDNS-1.1</epp:extURI>
<epp:extURI>urn:ietf:params:xml:ns:rgp-1.0</epp:extURI>
</e:svcExtension>
<e:dcp>
<epp:access>
<epp:all/>
</epp:access>
<epp:statement>
<epp:purpose>
<epp:admin/>
<epp:prov/>
</epp:purpose>
<epp:recipient>
<epp:ours/>
<epp:public/>
</epp:recipient>
<epp:retention>
<epp:stated/>
</epp:retention>
</epp:statement>
</e:dcp>
</e:eppParams>
<p:policy scope="//rde:deposit/rde:contents/d:domain" element="d:registrant"/>
<hd:header>
<hd:tld>test</hd:tld>
<hd:count uri="urn:ietf:params:xml:ns:rdeDomain-1.0">2</hd:count>
<hd:count uri="urn:ietf:params:xml:ns:rdeHost-1.0">1</hd:count>
<hd:count uri="urn:ietf:params:xml:ns:rdeContact-1.0">1</hd:count>
<hd:count uri="urn:ietf:params:xml:ns:rdeRegistrar-1.0">1</hd:count>
<hd:count uri="urn:ietf:params:xml:ns:rdeIDN-1.0">1</hd:count>
<hd:count uri="urn:ietf:params:xml:ns:rdeNNDN-1.0">1</hd:count>
<hd:count uri="urn:ietf:params:xml:ns:rdeEppParams-1.0">1</hd:count>
</hd:header>
</rde:contents>
</rde:deposit>
