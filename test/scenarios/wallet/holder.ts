import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { findCutContent } from '../page/browser.ts';
import { findAccessibilityViolations } from '../page/views.ts';
import type { Extension } from './extension.ts';

const screenshots = process.env.POTOROO_PICTURES ?? '';
const LAPTOP = { width: 1280, height: 900 };

/** What a holder does on the page. */
export class Holder {
  readonly page: Page;
  readonly dialog: Locator;

  constructor(page: Page) {
    this.page = page;
    this.dialog = page.getByRole('dialog');
  }

  /** Shows a view, without a reload. */
  async visit(view: string): Promise<void> {
    if (await this.dialog.isVisible()) await this.press('Close');
    await this.page.goto(new URL(`#/${view}`, this.page.url()).href);
    // The previous view is replaced after the event, before the next frame.
    await this.page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve))));
  }

  /** Opens the dialog with a button of the page. */
  async start(name: string | RegExp): Promise<void> {
    await this.page.getByRole('button', { name, exact: true }).first().click();
    await this.dialog.waitFor();
  }

  async press(...names: string[]): Promise<void> {
    for (const name of names) await this.dialog.getByRole('button', { name, exact: true }).first().click();
  }

  async sees(text: string | RegExp): Promise<void> {
    await this.dialog.getByText(text).filter({ visible: true }).first().waitFor();
  }

  /** The text is on the screen without scrolling, and nothing lies over it. */
  async seesUncovered(text: string | RegExp): Promise<void> {
    const isOnTop = await this.dialog
      .getByText(text)
      .evaluate((element) =>
        [...element.getClientRects()].every(({ left, top, width, height }) =>
          element.contains(document.elementFromPoint(left + width / 2, top + height / 2)),
        ),
      );
    assert.ok(isOnTop, `${text} is covered`);
  }

  /** Another tab of the same browser. It has no wallet. */
  async openTab(): Promise<Holder> {
    const page = await this.page.context().newPage();
    await page.goto(new URL('#/supply', this.page.url()).href);
    return new Holder(page);
  }

  /** Fills in fields by their labels, and asks for the dry run. */
  async review(fields: Record<string, string> = {}): Promise<void> {
    for (const [label, value] of Object.entries(fields))
      await this.dialog.getByRole('textbox', { name: label }).fill(value);
    await this.dialog.locator('select[aria-busy=true]').waitFor({ state: 'detached' });
    await this.press('Review');
  }

  async send(): Promise<void> {
    await this.press('Sign and send');
    await this.sees(/^Succeeded$/);
    await this.press('Done');
  }

  async choose(validator: string): Promise<void> {
    await this.dialog.getByRole('radio', { name: validator }).check();
  }

  /** The wallet stays connected, without another signature. */
  async reload(extension: Extension): Promise<void> {
    const asked = extension.prompts.length;
    await this.page.reload();
    await this.start('Your wallet');
    await this.sees('Delegated');
    assert.equal(extension.prompts.length, asked);
  }

  /** Copies the amount from the form, and takes so long that a reward arrives. */
  async undelegateAsShown(network: TestNetwork): Promise<void> {
    await this.press('Undelegate');
    const hint = this.dialog.getByText(/^Delegated: \d/);
    const shown = (await hint.textContent())!.replace('Delegated: ', '');
    await network.advanceDuring(hint.filter({ hasNotText: shown }).waitFor());
    await this.sees(/locked until about .*\(block\s/);
    await this.review({ Amount: shown });
    await this.sees('so this takes all of it');
    await this.sees(/will undelegate all \d/);
    await this.picture(`undelegate-${await this.page.evaluate(() => navigator.language)}`);
    await this.send();
  }

  /** The view fits a phone, and has the default token's name in no text or attribute. */
  async checkView(name: string): Promise<void> {
    assert.deepEqual(await findCutContent(this.page), [], name);
    assert.deepEqual((await this.page.content()).match(/.{0,60}pokt.{0,20}/gi), null, name);
  }

  /** Also checks accessibility. */
  async inspect(name: string): Promise<void> {
    await this.checkView(name);
    assert.deepEqual(await findAccessibilityViolations(this.page), [], name);
    await this.picture(name);
  }

  /** With POTOROO_PICTURES=DIRECTORY, it saves screenshots, and checks accessibility in both themes. */
  async picture(name: string): Promise<void> {
    if (screenshots === '') return;
    const own = this.page.viewportSize()!;
    const fullPage = !(await this.dialog.isVisible());
    for (const [size, viewport] of Object.entries({ desktop: LAPTOP, phone: own })) {
      await this.page.setViewportSize(viewport);
      await this.page.evaluate(() => scrollTo(0, 0));
      for (const colorScheme of ['dark', 'light'] as const) {
        await this.page.emulateMedia({ colorScheme });
        await this.page.screenshot({ path: join(screenshots, `${size}-${colorScheme}-${name}.png`), fullPage });
        if (size === 'phone') assert.deepEqual(await findAccessibilityViolations(this.page), [], name);
      }
    }
  }
}
