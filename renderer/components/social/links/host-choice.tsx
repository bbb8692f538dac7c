/** Choosing a link host, and what its operator can see. */
import { type ReactNode, useState } from 'react'
import { useIntl } from 'react-intl'
import { type LinkHost, webLinks } from '../../../../node-core/contract/api/social/web-links.ts'
import { DAY } from '../../../../node-core/contract/durations.ts'
import type { Output } from '../../../../node-core/contract/method.ts'
import { useText } from '../../../app/language/language.tsx'
import type { Suggestion } from '../../../queries/host-suggestion.ts'
import { useRead } from '../../../queries/social.ts'
import { Button } from '../../button.tsx'
import { ErrorSubject } from '../../errors.ts'
import { ActionButton } from '../../forms/action-button.tsx'
import { Disclosure } from '../../forms/disclosure.tsx'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { limitOf } from '../../forms/limits.ts'
import { ErrorNotice } from '../../notice.tsx'
import social from '../social.module.css'
import css from './links.module.css'

/** Undefined while it loads, and null if none is chosen. */
export function useLinkHost(enabled = true): LinkHost | null | undefined {
  const { data, error } = useRead(webLinks['web-links.get-host'], {}, { enabled })
  return data ? data.host : error ? null : undefined
}

export const nameOfHost = (url: string): string => new URL(url).host

/** A ref that scrolls into view what the user must read before confirming. On a phone, it may be off the screen. */
export const reveal = (element: HTMLElement | null): void => void element?.scrollIntoView({ block: 'nearest' })

interface SuggestedProps {
  suggestion: Suggestion
  /** Further ways to get a link. */
  children?: ReactNode
}

export function SuggestedHost({ suggestion: { host, error, next, isAsked, ask }, children }: SuggestedProps) {
  const text = useText()
  const name = host && nameOfHost(host.url)
  return (
    <div className={social.card}>
      {!isAsked ? (
        <>
          <p>{text('links.host.needed')}</p>
          <div ref={reveal}>
            <Button kind="primary" onClick={ask}>
              {text('links.host.suggest')}
            </Button>
          </div>
        </>
      ) : error && !host ? (
        <ErrorSubject value={undefined}>
          <ErrorNotice error={error} again={next} />
        </ErrorSubject>
      ) : (
        <p ref={host && reveal} role="status" aria-busy={!host}>
          {host
            ? text(host.viewer === name ? 'links.host.suggested' : 'links.host.suggested.site', {
                host: name,
                viewer: host.viewer,
              })
            : text('links.host.looking')}
        </p>
      )}
      <Disclosure title={text(isAsked ? 'links.host.another' : 'links.host.own')} isSet={Boolean(error)}>
        {host && (
          <div>
            <Button onClick={next}>{text('links.host.next')}</Button>
          </div>
        )}
        <HostChooser />
        {children}
      </Disclosure>
    </div>
  )
}

/** The list of hosts is fetched only on a press. */
export function HostChooser() {
  const text = useText()
  const { formatDisplayName } = useIntl()
  const [listed, setListed] = useState<Output<(typeof webLinks)['web-links.find-hosts']>>()
  return (
    <ErrorSubject value={undefined}>
      <p className={social.soft}>{text('links.host.about')}</p>
      <div className={css.hosts}>
        {listed ? (
          listed.items.map(({ url, country }) => (
            <ActionButton
              key={url}
              label={[nameOfHost(url), country && formatDisplayName(country, { type: 'region' })].filter(Boolean).join(' · ')}
              action={(call) => call(webLinks['web-links.set-host'], { url })}
            />
          ))
        ) : (
          <ActionButton
            label={text('links.host.find')}
            action={(call) => call(webLinks['web-links.find-hosts'], {})}
            reload={false}
            done={setListed}
          />
        )}
      </div>
      {Boolean(listed?.skipped) && <p className={social.soft}>{text('links.host.skipped', { count: listed?.skipped ?? 0 })}</p>}
      <Form
        kind="plain"
        submit={text('links.host.use')}
        action={(call, field) => call(webLinks['web-links.set-host'], { url: field('url') })}
      >
        <Field
          label={text('links.host.address')}
          name="url"
          required
          dir="ltr"
          inputMode="url"
          autoCapitalize="off"
          limit={limitOf(webLinks['web-links.set-host'], 'url')}
        />
      </Form>
    </ErrorSubject>
  )
}

export function ChosenHost({ host: { url, viewer, lifetime, replies } }: { host: LinkHost }) {
  const text = useText()
  const host = nameOfHost(url)
  return (
    <>
      <p className={social.soft}>
        {text('links.host.sees', { host, viewer })}{' '}
        {lifetime !== null && text('links.host.lifetime', { days: Math.ceil(lifetime / DAY) })}{' '}
        {!replies && text('links.host.no-replies')}
      </p>
      <Disclosure key={url} title={text('links.host.change')}>
        <HostChooser />
        <div>
          <ActionButton
            kind="quiet"
            label={text('links.host.forget')}
            action={(call) => call(webLinks['web-links.set-host'], { url: null })}
          />
        </div>
      </Disclosure>
    </>
  )
}
