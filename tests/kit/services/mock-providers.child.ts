/** Serves the providers' client documents on a loopback port, and an empty page at every other path, such as a redirect's. */
import { createServer } from 'node:http'
import { clientDocuments } from './client-documents.ts'

createServer(({ headers, url }, response) => {
  const document = Object.values(clientDocuments).find(({ client_id }) => client_id === `https://${headers.host}${url}`)
  response.writeHead(document ? 200 : 404, { 'content-type': document ? 'application/json' : 'text/html' })
  response.end(document ? JSON.stringify(document) : '<title>Mock</title>')
}).listen(Number(process.argv[2]), '127.0.0.1')
