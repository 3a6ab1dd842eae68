# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /v1/certificates:
  id: certificates
  responses:
    200: {description: the certificates, application/json: Certificates}

GET /v1/certificates/{name}:
  id: certificate
  path: {name: the name of the certificate}
  responses:
    200: {description: the certificate, application/json: Certificate}
  problems: [404]

PUT /v1/certificates/{name}:
  id: putCertificate
  path: {name: the name of the certificate}
  body:
    application/json:
      title: CertificateUpload
      type: object
      description: A chain with its key.
      properties:
        chain: {type: string, description: 'PEM, the leaf first'}
        key: {type: string, description: PEM; never shown again}
        ocsp: {type: string, description: 'a DER OCSP response in base64, to be stapled'}
      required: [chain, key]
    application/x-pem-file: {type: string, description: chain and key in one text}
  responses:
    200: {description: every member has it on disk, application/json: CertificateChanged}
    202: {description: most members have it on disk, application/json: CertificateChanged}
  problems: [400, 409, 413, 415, 422, 503]

DELETE /v1/certificates/{name}:
  id: deleteCertificate
  path: {name: the name of the certificate}
  responses:
    200: {description: every member has it on disk, application/json: CertificateChanged}
    202: {description: most members have it on disk, application/json: CertificateChanged}
  problems: [404, 409, 503]

POST /v1/certificates/{name}/order:
  id: orderCertificate
  path: {name: the name of the certificate}
  responses:
    200: {description: every member has the renewal request, application/json: CertificateChanged}
    202: {description: most members have the renewal request, application/json: CertificateChanged}
  problems: [404, 409, 503]
