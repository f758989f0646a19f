<?xml version="1.0" encoding="UTF-8"?>
<rde:deposit type="FULL" id="20261226001"
  xmlns:rde="urn:ietf:params:xml:ns:rde-1.0"
  xmlns:secDNS="urn:ietf:params:xml:ns:secDNS-1.1"
  xmlns:rdeHeader="urn:ietf:params:xml:ns:rdeHeader-1.0"
  xmlns:rdeCsv="urn:ietf:params:xml:ns:rdeCsv-1.0"
  xmlns:csvDomain="urn:ietf:params:xml:ns:csvDomain-1.0"
  xmlns:csvHost="urn:ietf:params:xml:ns:csvHost-1.0"
  xmlns:csvContact="urn:ietf:params:xml:ns:csvContact-1.0"
  xmlns:csvRegistrar="urn:ietf:params:xml:ns:csvRegistrar-1.0"
  xmlns:csvNNDN="urn:ietf:params:xml:ns:csvNNDN-1.0"
  xmlns:rdeEppParams="urn:ietf:params:xml:ns:rdeEppParams-1.0"
  xmlns:domain="urn:ietf:params:xml:ns:domain-1.0"
  xmlns:contact="urn:ietf:params:xml:ns:contact-1.0"
  xmlns:rgp="urn:ietf:params:xml:ns:rgp-1.0"
  xmlns:epp="urn:ietf:params:xml:ns:epp-1.0">
<rde:watermark>2026-12-26T03:50:29.644Z</rde:watermark><rde:rdeMenu><rde:version>1.0</rde:version><rde:objURI>urn:ietf:params:xml:ns:rdeHeader-1.0</rde:objURI><rde:objURI>urn:ietf:params:xml:ns:csvDomain-1.0</rde:objURI><rde:objURI>urn:ietf:params:xml:ns:csvHost-1.0</rde:objURI><rde:objURI>urn:ietf:params:xml:ns:csvContact-1.0</rde:objURI><rde:objURI>urn:ietf:params:xml:ns:csvRegistrar-1.0</rde:objURI><rde:objURI>urn:ietf:params:xml:ns:csvNNDN-1.0</rde:objURI><rde:objURI>urn:ietf:params:xml:ns:rdeEppParams-1.0</rde:objURI></rde:rdeMenu>
<rde:contents>
<csvDomain:contents>
<rdeCsv:csv name="domain" sep=","><rdeCsv:fields><csvDomain:fName/><rdeCsv:fRoid/><rdeCsv:fRegistrant/><rdeCsv:fClID/><rdeCsv:fCrRr/><rdeCsv:fCrDate/><rdeCsv:fUpRr/><rdeCsv:fUpDate/><rdeCsv:fExDate/><rdeCsv:fTrDate/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="5CCEFCB1">domain.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="domainContacts" sep=","><rdeCsv:fields><csvDomain:fName parent="true"/><csvContact:fId/><csvDomain:fContactType/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="00000000">domainContacts.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="domainStatuses" sep=","><rdeCsv:fields><csvDomain:fName parent="true"/><csvDomain:fStatus/><rdeCsv:fStatusDescription/><csvDomain:fRgpStatus/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="04D4F1C5">domainStatuses.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="domainNameServers" sep=","><rdeCsv:fields><csvDomain:fName parent="true"/><csvHost:fName/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="59866672">domainNameServers.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="domainNameServersAddresses" sep=","><rdeCsv:fields><csvDomain:fName parent="true"/><csvHost:fName/><csvHost:fAddr/><csvHost:fAddrVersion/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="00000000">domainNameServersAddresses.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="dnssec" sep=","><rdeCsv:fields><csvDomain:fName parent="true"/><csvDomain:fKeyTag/><csvDomain:fDsAlg/><csvDomain:fDigestType/><csvDomain:fDigest/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="B1A07F26">dnssec.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="dnssec" sep=","><rdeCsv:fields><csvDomain:fName parent="true"/><csvDomain:fFlags/><csvDomain:fProtocol/><csvDomain:fKeyAlg/><csvDomain:fPubKey/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="00000000">dnssecKeys.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="domainTransfer" sep=","><rdeCsv:fields><csvDomain:fName parent="true"/><rdeCsv:fTrStatus/><rdeCsv:fReRr/><rdeCsv:fReDate/><rdeCsv:fAcRr/><rdeCsv:fAcDate/><rdeCsv:fExDate/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="00000000">domainTransfer.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
</csvDomain:contents>
<csvHost:contents>
<rdeCsv:csv name="host" sep=","><rdeCsv:fields><csvHost:fName/><rdeCsv:fRoid/><rdeCsv:fClID/><rdeCsv:fCrRr/><rdeCsv:fCrDate/><rdeCsv:fUpRr/><rdeCsv:fUpDate/><rdeCsv:fTrDate/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="4DF47A03">host.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="hostStatuses" sep=","><rdeCsv:fields><csvHost:fName parent="true"/><csvHost:fStatus/><rdeCsv:fStatusDescription/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="63F13A06">hostStatuses.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="hostAddresses" sep=","><rdeCsv:fields><csvHost:fName parent="true"/><csvHost:fAddr/><csvHost:fAddrVersion/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="57BC5E55">hostAddresses.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
</csvHost:contents>
<csvContact:contents>
<rdeCsv:csv name="contact" sep=","><rdeCsv:fields><csvContact:fId/><rdeCsv:fRoid/><csvContact:fVoice/><csvContact:fVoiceExt/><csvContact:fFax/><csvContact:fFaxExt/><csvContact:fEmail/><rdeCsv:fClID/><rdeCsv:fCrRr/><rdeCsv:fCrDate/><rdeCsv:fUpRr/><rdeCsv:fUpDate/><rdeCsv:fTrDate/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="BDFDAF16">contact.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="contactStatuses" sep=","><rdeCsv:fields><csvContact:fId parent="true"/><csvContact:fStatus/><rdeCsv:fStatusDescription/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="3D4FD330">contactStatuses.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="contactPostal" sep=","><rdeCsv:fields><csvContact:fId parent="true"/><csvContact:fPostalType/><csvContact:fName/><csvContact:fOrg/><csvContact:fStreet index="0"/><csvContact:fStreet index="1"/><csvContact:fStreet index="2"/><csvContact:fCity/><csvContact:fSp/><csvContact:fPc/><csvContact:fCc/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="46076B8E">contactPostal.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="contactTransfer" sep=","><rdeCsv:fields><csvContact:fId parent="true"/><rdeCsv:fTrStatus/><rdeCsv:fReRr/><rdeCsv:fReDate/><rdeCsv:fAcRr/><rdeCsv:fAcDate/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="00000000">contactTransfer.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
<rdeCsv:csv name="contactDisclose" sep=","><rdeCsv:fields><csvContact:fId parent="true"/><csvContact:fDiscloseFlag/><csvContact:fDiscloseNameLoc/><csvContact:fDiscloseNameInt/><csvContact:fDiscloseOrgLoc/><csvContact:fDiscloseOrgInt/><csvContact:fDiscloseAddrLoc/><csvContact:fDiscloseAddrInt/><csvContact:fDiscloseVoice/><csvContact:fDiscloseFax/><csvContact:fDiscloseEmail/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="E7008010">contactDisclose.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
</csvContact:contents>
<csvRegistrar:contents>
<rdeCsv:csv name="registrar" sep=","><rdeCsv:fields><csvRegistrar:fId/><csvRegistrar:fName isLoc="false"/><csvRegistrar:fGurid/><csvRegistrar:fStatus/><csvContact:fStreet isLoc="false" index="0"/><csvContact:fStreet isLoc="false" index="1"/><csvContact:fStreet isLoc="false" index="2"/><csvContact:fCity isLoc="false"/><csvContact:fSp isLoc="false"/><csvContact:fPc isLoc="false"/><csvContact:fCc isLoc="false"/><csvContact:fVoice/><csvContact:fFax/><csvContact:fEmail isRequired="false"/><rdeCsv:fUrl/><csvRegistrar:fWhoisUrl/><rdeCsv:fCrDate/><rdeCsv:fUpDate/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="BCFBF929">registrar.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
</csvRegistrar:contents>
<csvNNDN:contents>
<rdeCsv:csv name="NNDN" sep=","><rdeCsv:fields><csvNNDN:fAName/><csvNNDN:fNameState/><rdeCsv:fCrDate/></rdeCsv:fields><rdeCsv:files><rdeCsv:file cksum="EDFD8081">NNDN.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>
</csvNNDN:contents>
<rdeEppParams:eppParams><rdeEppParams:version>1.0</rdeEppParams:version><rdeEppParams:lang>en</rdeEppParams:lang><rdeEppParams:objURI>urn:ietf:params:xml:ns:domain-1.0</rdeEppParams:objURI><rdeEppParams:objURI>urn:ietf:params:xml:ns:host-1.0</rdeEppParams:objURI><rdeEppParams:objURI>urn:ietf:params:xml:ns:contact-1.0</rdeEppParams:objURI><rdeEppParams:svcExtension><epp:extURI>urn:ietf:params:xml:ns:secDNS-1.1</epp:extURI><epp:extURI>urn:ietf:params:xml:ns:rgp-1.0</epp:extURI></rdeEppParams:svcExtension><rdeEppParams:dcp><epp:access><epp:all/></epp:access><epp:statement><epp:purpose><epp:admin/><epp:prov/></epp:purpose><epp:recipient><epp:ours/><epp:public/></epp:recipient><epp:retention><epp:stated/></epp:retention></epp:statement></rdeEppParams:dcp></rdeEppParams:eppParams>
<rdeHeader:header><rdeHeader:tld>old</rdeHeader:tld><rdeHeader:count uri="urn:ietf:params:xml:ns:csvDomain-1.0">1</rdeHeader:count><rdeHeader:count uri="urn:ietf:params:xml:ns:csvHost-1.0">1</rdeHeader:count><rdeHeader:count uri="urn:ietf:params:xml:ns:csvContact-1.0">1</rdeHeader:count><rdeHeader:count uri="urn:ietf:params:xml:ns:csvRegistrar-1.0">4</rdeHeader:count><rdeHeader:count uri="urn:ietf:params:xml:ns:csvNNDN-1.0">1</rdeHeader:count><rdeHeader:count uri="urn:ietf:params:xml:ns:rdeEppParams-1.0">1</rdeHeader:count></rdeHeader:header>
</rde:contents>
</rde:deposit>
