/** Tells a person at the node's own computer from paired devices, tokens and tunnelled or proxied sessions. */
import type { Config } from '../config/config.ts'
import { VivimError } from '../contract/errors.ts'
import { API_TOKEN_SESSION, type Call, type Method, type SessionId } from '../contract/method.ts'

type Caller = Pick<Call<Method>, 'caller' | 'device' | 'direct' | 'session'>
type Place = Pick<Config, 'databaseUrl'>

/** The caller's session, if it came from a sign-in link and connects straight from this computer. */
export const ownSession = ({ session, device, direct }: Caller, { databaseUrl }: Place): SessionId | undefined =>
  direct && !device && !databaseUrl && !session?.startsWith(API_TOKEN_SESSION) ? session : undefined

export const elsewhere = (): VivimError =>
  new VivimError('forbidden', 'This works only in a browser on the computer that runs VIVIM.')

/** Also admits the local socket. Error: `forbidden`. */
export function requireOwnComputer(call: Caller, config: Place): void {
  if (config.databaseUrl || (call.caller !== 'local' && !ownSession(call, config))) throw elsewhere()
}
