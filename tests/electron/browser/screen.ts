/** A screen for the windows of one app, which nobody sees: Xvfb on a display that is free. */
import { spawn } from 'node:child_process'
import type { Readable } from 'node:stream'

/** As large as the stand-in's screen says that it is. */
const size = '1920x1080x24'

/** Starts it and answers the display's name; it ends with this process, also where that is killed. */
export async function openScreen(): Promise<string> {
  const args = ['--pdeathsig', 'KILL', 'Xvfb', '-displayfd', '3', '-screen', '0', size, '-nolisten', 'tcp']
  const server = spawn('setpriv', args, { stdio: ['ignore', 'ignore', 'pipe', 'pipe'] })
  process.once('exit', () => server.kill('SIGKILL'))
  let output = ''
  server.stderr?.setEncoding('utf8').on('data', (text: string) => {
    output = (output + text).slice(-2000)
  })
  return await new Promise((resolve, reject) => {
    let number = ''
    const reported = server.stdio[3] as Readable
    reported.setEncoding('utf8').on('data', (text: string) => {
      number += text
      if (number.endsWith('\n')) resolve(`:${number.trim()}`)
    })
    server.once('error', reject)
    server.once('exit', (code) => reject(new Error(`Xvfb ended with ${code}:\n${output}`)))
  })
}
