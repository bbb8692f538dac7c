/** Lets a feature call API methods in process. The feature must do its own authorization. */

import type { ApiCall } from '../assistants/tools/tool-definitions.ts'
import type { Did } from '../contract/ids.ts'
import { Encoded } from '../contract/method.ts'
import type { Dispatch } from '../dispatch/dispatch.ts'

export const internalApi =
  (dispatch: Dispatch, account: Did): ApiCall =>
  async (name, input) => {
    const answer = await dispatch.call(name, input, { kind: 'local', account }, { signal: new AbortController().signal })
    return answer instanceof Encoded ? JSON.parse(Buffer.from(answer.json).toString()) : answer
  }
