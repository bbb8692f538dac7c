import { useEffect, useState } from 'react'
import { useLocation } from 'wouter'
import { missingOn, nodes } from '../../../../node-core/contract/api/nodes.ts'
import { catalogue, type ErrorCode } from '../../../../node-core/contract/errors.ts'
import { type Text, useText } from '../../../app/language/language.tsx'
import { useSession } from '../../../app/session/session-context.tsx'
import { Button } from '../../../components/button.tsx'
import { DamageNotice } from '../../../components/damage-notice.tsx'
import { TimeAgo } from '../../../components/format/time-ago.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Actions, Entries, Entry, EntryFact, PageSection } from '../../../components/parts.tsx'
import { useOtherComputers } from '../../../queries/computers.ts'
import { useAddedComputers, useDevices } from '../../../queries/devices.ts'
import { useIsHostedUser } from '../../../queries/hosting.ts'
import { type OtherNode, useOtherNodes } from '../../../queries/nodes.ts'
import { useStatus } from '../../../queries/status.ts'
import { useWrite } from '../../../queries/write.ts'
import { ComputerStates } from '../../network/other-computers.tsx'
import { AddNode } from './add-node.tsx'
import { nodeName } from './node-name.ts'
import { onPendingNode, type PendingNode, takePendingNode } from './pending-node.ts'

/** Lists, adds and removes the nodes that this one syncs with. */
export function OtherNodesPart({ may }: { may: boolean }) {
  const text = useText()
  const { data, error, refetch } = useOtherNodes()
  const [, navigate] = useLocation()
  const isIncomplete = useStatus().data?.account.incomplete
  const isHosted = useIsHostedUser()
  const devices = useDevices().data
  const hasOther = useAddedComputers().length > 0
  const computers = useOtherComputers()
  const [adding, setAdding] = useState<PendingNode>()
  useEffect(() => {
    const take = () => {
      const handed = takePendingNode()
      if (handed && may) setAdding(handed)
    }
    take()
    return onPendingNode(take)
  }, [may])
  return (
    <PageSection title={text('nodes.title')}>
      <ComputerStates items={computers} />
      {hasOther && <DamageNotice />}
      {isIncomplete && <p>{text('nodes.library-follows')}</p>}
      {data ? (
        data.length > 0 ? (
          <Entries>
            {data.map((node) => (
              <NodeEntry key={node.id} node={node} may={may} />
            ))}
          </Entries>
        ) : (
          computers.length === 0 && <p>{text(hasOther ? 'nodes.inbound' : 'nodes.none')}</p>
        )
      ) : error ? (
        <ErrorNotice error={error} again={() => void refetch()} />
      ) : (
        <Loading />
      )}
      {may && (
        <Actions>
          <Button onClick={() => setAdding({ url: '', code: '' })}>{text('nodes.add')}</Button>
          {devices?.length === 1 && !isHosted && <Button onClick={() => navigate('/join')}>{text('nodes.join.offer')}</Button>}
        </Actions>
      )}
      {adding && <AddNode key={`${adding.url} ${adding.code}`} begin={adding} close={() => setAdding(undefined)} />}
    </PageSection>
  )
}

function NodeEntry({ node, may }: { node: OtherNode; may: boolean }) {
  const text = useText()
  const session = useSession()
  const [asking, setAsking] = useState(false)
  const sync = useWrite(nodes['nodes.sync'])
  const { id, state, behind, lacking, lastSynced, trouble, authority } = node
  const url = nodeName(node, text, useOtherComputers())
  const missing = missingOn(node)
  return (
    <Entry
      name={url}
      actions={
        <>
          {(session === undefined || session.may.includes('write')) && (
            <Button
              aria-busy={sync.isPending}
              onClick={() => sync.run({ node: id })}
              aria-label={sync.isPending ? undefined : text('nodes.sync.name', { url })}
            >
              {text(sync.isPending ? 'nodes.syncing' : 'nodes.sync')}
            </Button>
          )}
          {may && (
            <Button kind="danger" onClick={() => setAsking(true)} aria-label={text('nodes.remove.name', { url })}>
              {text('nodes.remove')}
            </Button>
          )}
        </>
      }
    >
      {state === 'paused' ? (
        <span>{text('nodes.state.paused')}</span>
      ) : trouble ? (
        <>
          <span>{troubleText(trouble.code, text)}</span>
          <EntryFact>
            {text('nodes.since')} <TimeAgo time={trouble.since} />
          </EntryFact>
        </>
      ) : (
        !missing && state !== 'trouble' && <span>{text(`nodes.state.${missing === null ? 'starting' : state}`)}</span>
      )}
      {behind !== null && behind.here > 0 && <span>{text('nodes.behind.here', { count: behind.here })}</span>}
      {behind !== null && behind.there > 0 && <span>{text('nodes.behind.there', { count: behind.there })}</span>}
      {lacking !== null && lacking.here > 0 && <span>{text('nodes.lacking.here', { count: lacking.here })}</span>}
      {lacking !== null && lacking.there > 0 && <span>{text('nodes.lacking.there', { count: lacking.there })}</span>}
      <EntryFact>
        {lastSynced === null ? (
          text('nodes.synced.never')
        ) : (
          <>
            {text('nodes.synced')} <TimeAgo time={lastSynced} />
          </>
        )}
      </EntryFact>
      {authority !== null && (
        <EntryFact>
          {text('nodes.authority')} <bdi dir="ltr">{authority}</bdi>
        </EntryFact>
      )}
      <ErrorNotice error={sync.error} />
      {asking && (
        <FormDialog
          role="alertdialog"
          kind="danger"
          title={text('nodes.remove.title', { url })}
          submit={text('nodes.remove')}
          action={(call) => call(nodes['nodes.remove'], { node: id })}
          close={() => setAsking(false)}
        >
          <p>{text('nodes.remove.text')}</p>
        </FormDialog>
      )}
    </Entry>
  )
}

const isCode = (code: string): code is ErrorCode => Object.hasOwn(catalogue, code)

/** Explains a sync error. The generic messages would wrongly refer to the local node. */
function troubleText(code: string, text: Text): string {
  if (code === 'unavailable') return text('nodes.trouble.unavailable')
  if (code === 'peer-needs-update') return text('nodes.trouble.update-there')
  if (code === 'event-schema') return text('nodes.trouble.update-here')
  if (code === 'forbidden') return text('nodes.trouble.elsewhere')
  if (code === 'device-revoked' || code === 'event-revoked' || code === 'unauthenticated') return text('nodes.trouble.out')
  return text(isCode(code) ? `error.${code}` : 'error.internal')
}
