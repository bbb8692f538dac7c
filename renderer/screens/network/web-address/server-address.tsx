/** Sets the home server's web address from another computer. The NAS's own reverse proxy provides the address. */
import { useState } from 'react'
import { type HomeServer, servers } from '../../../../node-core/contract/api/servers.ts'
import { type AddressLevel, includesLevel } from '../../../../node-core/contract/tunnel.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Field } from '../../../components/forms/fields.tsx'
import { PlainForm } from '../../../components/forms/form.tsx'
import { Notice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { useWrite } from '../../../queries/write.ts'
import { ServerError } from '../../settings/devices/server-error.tsx'
import { LevelChoice } from './level.tsx'

/** `server` must be kept current, because it holds the result of the check. */
export function ServerAddress({ server, needed, close }: { server: HomeServer; needed: AddressLevel; close: () => void }) {
  const text = useText()
  const { id: device, name, address, web, people } = server
  const [typed, setTyped] = useState(web?.url ?? '')
  const [level, setLevel] = useState(web && includesLevel(web.level, needed) ? web.level : needed)
  const set = useWrite(servers['servers.set-address'])
  const url = `https://${typed
    .trim()
    .toLowerCase()
    .replace(/^https?:\/\/|\/$/g, '')}`
  const isSaved = web?.url === url && web.level === level && !set.isPending
  const isDone = isSaved && web.reachability === 'reachable'
  return (
    <PlainForm busy={set.isPending} onSubmit={() => (isDone ? close() : set.run({ device, url, level }))}>
      <p>
        {text('server.web.how', { name })} <bdi dir="ltr">{`https://${address}`}</bdi>
      </p>
      <Field
        label={text('tunnel.url')}
        dir="ltr"
        inputMode="url"
        autoCapitalize="off"
        spellCheck={false}
        required
        pattern="\s*(https?://)?[\w.\-]+(:\d+)?/?\s*"
        placeholder="https://vivim.example.org"
        value={typed}
        onChange={({ target }) => setTyped(target.value)}
      />
      <LevelChoice value={level} change={setLevel} />
      {level === 'profile' && people.length > 0 && (
        <Notice kind="warning">
          <p>{text('server.web.household')}</p>
        </Notice>
      )}
      <p role="status">{set.isPending ? text('address.checking') : isSaved && text(`tunnel.up.${web.reachability}`)}</p>
      <ServerError error={set.error} />
      <div className={dialog.actions}>
        {web && (
          <Button aria-busy={set.isPending} onClick={() => set.run({ device, url: null })}>
            {text('tunnel.off')}
          </Button>
        )}
        <Button type="submit" kind="primary" aria-busy={set.isPending}>
          {text(isDone ? 'app.done' : isSaved ? 'tunnel.check' : 'server.web.save')}
        </Button>
      </div>
    </PlainForm>
  )
}
