/** Lets a feature call API methods in process: as the owner, or within `limits`. The feature must do its own authorization. */

import type { ApiCall } from '../assistants/host.ts'
import type { Did } from '../contract/ids.ts'
import { decoded } from '../contract/method.ts'
import type { Limits } from '../contract/scope.ts'
import type { Dispatch } from '../dispatch/dispatch.ts'

export const internalApi = (dispatch: Dispatch, account: Did, limits?: Limits): ApiCall =>
  (async (name, input) => {
    const caller = { kind: 'local' as const, account, ...(limits && { limits }) }
    return decoded(await dispatch.call(name, input, caller, { signal: new AbortController().signal }))
  }) as ApiCall
