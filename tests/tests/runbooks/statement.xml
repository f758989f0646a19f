<?xml version="1.0" encoding="UTF-8"?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02">
<BkToCstmrStmt>
<GrpHdr><MsgId>M1</MsgId><CreDtTm>2027-04-05T11:00:00</CreDtTm></GrpHdr>
<Stmt><Id>S1</Id><CreDtTm>2027-04-05T11:00:00</CreDtTm>
<Acct><Id><IBAN>NL91ABNA0417164300</IBAN></Id></Acct>
<Bal><Tp><CdOrPrtry><Cd>CLBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">615.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>2027-04-05</Dt></Dt></Bal>
<Ntry><Amt Ccy="EUR">500.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>2027-04-05</Dt></BookgDt><AcctSvcrRef>B7001</AcctSvcrRef><BkTxCd/>
  <NtryDtls><TxDtls><RltdPties><Dbtr><Nm>Alpha Ltd</Nm></Dbtr></RltdPties><RmtInf><Ustrd>RF66R000000003</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>
<Ntry><Amt Ccy="EUR">120.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>2027-04-05</Dt></BookgDt><AcctSvcrRef>B7002</AcctSvcrRef><BkTxCd/>
  <NtryDtls><TxDtls><RltdPties><Dbtr><Nm>Alpha Ltd</Nm></Dbtr></RltdPties><RmtInf><Ustrd>domains</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>
<Ntry><Amt Ccy="EUR">5.00</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>2027-04-05</Dt></BookgDt><AcctSvcrRef>B7003</AcctSvcrRef><BkTxCd/>
  <NtryDtls><TxDtls><RmtInf><Ustrd>bank fee</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>
</Stmt>
</BkToCstmrStmt>
</Document>
