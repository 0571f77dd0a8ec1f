/** The chart library is a bundle of its own, which only a view with charts loads. */
export { default as Plot } from 'uplot';
