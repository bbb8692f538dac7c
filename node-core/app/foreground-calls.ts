/** Tells background work when a person is waiting for the app. */
import { API_TOKEN_SESSION } from '../contract/method.ts'
import type { Dispatch } from '../dispatch/dispatch.ts'
import { foreground } from '../util/foreground.ts'

/** Scripts, commands and sync between devices do not count: they may poll for the very work that would wait for them. */
export const markForegroundCalls = (dispatch: Dispatch): Dispatch => ({
  ...dispatch,
  call(...args) {
    const [name, , caller] = args
    const isPerson = caller.kind === 'session' && !caller.session.startsWith(API_TOKEN_SESSION) && !name.startsWith('sync.')
    return isPerson ? foreground.run(() => dispatch.call(...args)) : dispatch.call(...args)
  },
})
