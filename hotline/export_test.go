package hotline

var ReceiptAAD = receiptAAD
